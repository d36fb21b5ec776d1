package io.distsync.admin.internal;

import io.distsync.admin.Action;
import io.distsync.admin.Resource;
import io.distsync.admin.StaleActionException;
import io.distsync.backend.Check;
import io.distsync.backend.Entry;
import io.distsync.backend.LeaseRule;
import io.distsync.backend.Mutation;
import io.distsync.backend.Page;
import io.distsync.backend.Payload;
import io.distsync.backend.Selection;
import io.distsync.backend.TopicDetails;
import io.distsync.backend.TopicOptions;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import io.distsync.internal.recipe.inventory.CounterGuard;
import io.distsync.internal.recipe.inventory.StoreAccess;
import io.distsync.internal.recipe.inventory.StoredValues;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Offers and performs the actions on a topic. Each is an ordinary commit, so the listeners of all nodes receive it. */
record TopicEditor(StoreAccess store, Action action) {

    private static final String VALUE = "value";
    private static final String CONFIRM = "confirm";

    private static final String VERSION = "version";
    private static final String ABSENT = Version.ABSENT.toString();
    private static final String ANY = "any";
    private static final int FORCED_ATTEMPTS = 100;

    /** The time for which the store keeps the head of a removed topic, as after {@code removeTopic} (ADR 0046). */
    private static final Duration IDLE = Duration.ofMinutes(10);

    static Resource.Offer edit(Entry entry, ValueRules rules) {
        return writing("edit", entry.key(), entry.version().toString(), rules, "");
    }

    /** The request names the new key as its target, so that the audit trail has it. */
    static Resource.Offer creation(ValueRules rules) {
        return writing(
                "create", "", ABSENT, rules, " The application reads an entry only if it uses the topic as a map.");
    }

    static Resource.Offer firstState(ValueRules rules) {
        return writing(
                "set", "", ABSENT, rules, " The application reads this value only if it uses the topic as a state.");
    }

    /** @param present the version of a key that has an earlier value in the log */
    static Resource.Offer reversal(String key, Version present) {
        return new Resource.Offer(
                "revert",
                key,
                present.toString(),
                List.of(VERSION),
                "The listeners of all nodes receive the earlier value as a new change. A counter that goes back repeats its numbers."
                        + (present.isAbsent() ? " The entry returns without a time to live." : ""));
    }

    static Resource.Offer forcedReversal(String key) {
        return new Resource.Offer(
                "force-revert",
                key,
                ANY,
                List.of(VERSION),
                "The earlier value replaces whatever is there, including updates that you have not seen."
                        + " A counter is never lowered, but numbers inside a value go back with it.");
    }

    private static Resource.Offer writing(String verb, String key, String expected, ValueRules rules, String more) {
        String check = rules.type() == null
                ? "The value is unchecked: this node does not know its type, and requires only well-formed JSON. A wrong value stops the nodes that read it."
                : "The value must be a complete " + rules.type() + ". The application's own rules are not checked.";
        return new Resource.Offer(
                verb,
                key,
                expected,
                List.of(VALUE),
                "The listeners of all nodes receive the new value. " + check + more);
    }

    static Resource.Offer deletion(Entry entry) {
        return new Resource.Offer(
                "delete",
                entry.key(),
                entry.version().toString(),
                "The listeners of all nodes receive the deletion. A deleted state returns to its initial value."
                        + (entry.leaseId() == null ? "" : " The holder of the entry loses its lease."));
    }

    static Resource.Offer removal(TopicDetails details) {
        return new Resource.Offer(
                "remove",
                "",
                details.head().toString(),
                List.of(CONFIRM),
                "All entries and the log are deleted permanently. Make sure that no node uses the topic, and confirm with its id."
                        + " The empty topic stays listed for ten minutes, and for as long as it has a subscriber or a fence.");
    }

    static List<String> argumentsOf(String verb) {
        return switch (verb) {
            case "edit", "create", "set" -> List.of(VALUE);
            case "revert", "force-revert" -> List.of(VERSION);
            case "remove" -> List.of(CONFIRM);
            default -> List.of();
        };
    }

    static String nameOf(String key) {
        return key.isEmpty() ? "the state" : "the entry '" + Text.quote(key) + "'";
    }

    void edit(ValueRules rules) {
        String text = rules.withinLimit(action.argument(VALUE));
        Entry entry = expectedEntry();
        byte[] bytes =
                rules.replacement(text, Objects.requireNonNullElse(StoredValues.bytesOf(entry.payload()), new byte[0]));
        store.requireRoom(action.id());
        replace(entry, Mutation.put(entry.key(), Payload.ofBytes(bytes), LeaseRule.keep()));
    }

    /** Writes an entry or the state, which must not exist. */
    void create(ValueRules rules) {
        if (action.target().isEmpty() != action.name().equals("set")
                || !action.expected().equals(ABSENT)) {
            throw new IllegalArgumentException(
                    "'create' takes the new key as its target, 'set' takes no target, and both expect '" + ABSENT
                            + "'");
        }
        insert(rules.replacement(rules.withinLimit(action.argument(VALUE)), new byte[0]), rules);
    }

    /** Writes the bytes of an earlier change again. */
    void revert(ValueRules rules) {
        byte[] bytes = loggedValue(rules);
        if (action.expected().equals(ABSENT)) {
            insert(bytes, rules);
        } else {
            store.requireRoom(action.id());
            replace(expectedEntry(), Mutation.put(action.target(), Payload.ofBytes(bytes), LeaseRule.keep()));
        }
    }

    /** Writes the bytes of an earlier change over any version. */
    void forceRevert(ValueRules rules) {
        if (!action.expected().equals(ANY)) {
            throw new IllegalArgumentException("'force-revert' checks no version, so it must expect '" + ANY + "'");
        }
        String key = Limits.checkKey(action.target());
        Payload earlier = Payload.ofBytes(loggedValue(rules));
        TopicOptions options = optionsOfWrite(rules);
        store.requireRoom(action.id());
        for (int attempt = 0; attempt < FORCED_ATTEMPTS; attempt++) {
            Page page = store.peek(action.id(), Selection.keys(key));
            Entry stored = page.entries().stream().findAny().orElse(null);
            if (stored != null && CounterGuard.wouldLoseCount(stored, earlier)) {
                throw new RejectedException(nameOf(key)
                        + " may be a counter, and the earlier value would lower it; only revert and edit can do that");
            }
            List<Check> checks = List.of(CounterGuard.forcedCheck(key, stored, earlier));
            if (store.commit(
                    action.id(), page.head(), options, checks, List.of(Mutation.put(key, earlier, LeaseRule.keep())))) {
                return;
            }
        }
        throw new StaleActionException(action, "other writers keep changing " + nameOf(key));
    }

    private byte[] loggedValue(ValueRules rules) {
        Version version = Version.of(action.argument(VERSION));
        byte[] bytes = new LogReader(store, action.id(), details())
                .find(action.target(), version)
                .map(change -> StoredValues.bytesOf(change.payload()))
                .orElseThrow(() -> new StaleActionException(
                        action, "the log has no value of " + nameOf(action.target()) + " with the version " + version));
        rules.problemOf(bytes).ifPresent(problem -> {
            throw new IllegalArgumentException("this node cannot decode the earlier value: " + problem);
        });
        return bytes;
    }

    private TopicOptions optionsOfWrite(ValueRules rules) {
        Optional<TopicDetails> stored = rules.type() == null ? Optional.of(details()) : store.describe(action.id());
        TopicOptions options = stored.map(TopicDetails::options).orElse(rules.options());
        // With the idle time of a removal, the store would drop the new entry.
        return stored.isPresent() && stored.get().entries() == 0
                ? options.withIdleMillis(rules.options().idleMillis())
                : options;
    }

    private void insert(byte[] bytes, ValueRules rules) {
        String key = Limits.checkKey(action.target());
        TopicOptions options = optionsOfWrite(rules);
        store.requireRoom(action.id());
        Version head = store.peek(action.id(), Selection.none()).head();
        if (!store.commit(
                action.id(),
                head,
                options,
                List.of(Check.absent(key)),
                List.of(Mutation.put(key, Payload.ofBytes(bytes))))) {
            throw new StaleActionException(action, nameOf(key) + " already exists");
        }
    }

    void delete() {
        replace(expectedEntry(), Mutation.delete(action.target()));
    }

    private Entry expectedEntry() {
        Entry entry = store.peek(action.id(), Selection.keys(Limits.checkKey(action.target()))).entries().stream()
                .findAny()
                .orElseThrow(() -> new StaleActionException(action, nameOf(action.target()) + " does not exist"));
        if (!entry.version().toString().equals(action.expected())) {
            throw new StaleActionException(action, nameOf(entry.key()) + " now has the version " + entry.version());
        }
        return entry;
    }

    private void replace(Entry entry, Mutation mutation) {
        TopicDetails details = details();
        List<Check> unchanged = List.of(Check.versionIs(entry.key(), entry.version()));
        if (!store.commit(action.id(), details.head(), details.options(), unchanged, List.of(mutation))) {
            throw new StaleActionException(action, nameOf(entry.key()) + " has just changed");
        }
    }

    private TopicDetails details() {
        return store.describe(action.id())
                .orElseThrow(() -> new StaleActionException(action, "the topic does not exist"));
    }

    /** Deletes the entries, and then purges the log. */
    void remove() {
        if (!action.argument(CONFIRM).equals(action.id())) {
            throw new IllegalArgumentException("the argument 'confirm' must repeat the id '" + action.id() + "'");
        }
        TopicDetails details = details();
        if (!details.head().toString().equals(action.expected())) {
            throw new StaleActionException(action, "the topic now has the head " + details.head());
        }
        // A store that cannot purge must refuse before anything is deleted.
        store.await(store.admin().purge(action.id(), Version.ABSENT, IDLE.toMillis()));
        long deleted = 0;
        try {
            Page page = nextBatch(details.head().revision());
            while (!page.entries().isEmpty()) {
                deleteAll(page, details.options());
                deleted += page.entries().size();
                page = nextBatch(details.head().revision() + deleted);
            }
            if (!store.await(
                            store.admin().purge(action.id(), page.head(), IDLE.toMillis()),
                            OutcomeUnknownException::new)
                    && !page.head().isAbsent()) {
                throw changed();
            }
        } catch (NotAppliedException e) {
            if (deleted == 0) {
                throw e;
            }
            throw new OutcomeUnknownException(
                    "topic '" + action.id() + "' is partly removed: " + deleted + " entries are deleted", e);
        }
    }

    /** Stops at the first change by another writer, because it proves that the topic is in use. */
    private Page nextBatch(long expectedRevision) {
        Page page = store.peek(action.id(), Selection.first("", Limits.MAX_MUTATIONS));
        if (page.head().revision() != expectedRevision) {
            throw changed();
        }
        return page;
    }

    private void deleteAll(Page page, TopicOptions options) {
        List<Check> checks = page.entries().stream()
                .map(entry -> Check.versionIs(entry.key(), entry.version()))
                .toList();
        List<Mutation> deletes = page.entries().stream()
                .map(entry -> Mutation.delete(entry.key()))
                .toList();
        if (!store.commit(action.id(), page.head(), options, checks, deletes)) {
            throw changed();
        }
    }

    private StaleActionException changed() {
        return new StaleActionException(action, "the topic has just changed");
    }
}
