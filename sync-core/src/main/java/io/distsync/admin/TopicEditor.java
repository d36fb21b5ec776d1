package io.distsync.admin;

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
import io.distsync.internal.admin.StoreAccess;
import io.distsync.internal.message.Text;
import io.distsync.version.Limits;
import java.util.List;
import java.util.Objects;

/** Offers and performs the actions on a topic. Each is an ordinary commit, so the listeners of all nodes receive it. */
record TopicEditor(StoreAccess store, Action action) {

    private static final String VALUE = "value";
    private static final String CONFIRM = "confirm";

    /** The idle time after which the store drops a removed topic. */
    private static final long DROP_MILLIS = 1_000;

    static Resource.Offer edit(Entry entry, ValueRules rules) {
        String check = rules.type() == null
                ? "The value is unchecked: this node does not know its type, and requires only well-formed JSON. A wrong value stops the nodes that read it."
                : "The value must be a complete " + rules.type() + ". The application's own rules are not checked.";
        return new Resource.Offer(
                "edit",
                entry.key(),
                entry.version().toString(),
                List.of(VALUE),
                "The listeners of all nodes receive the new value. " + check);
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
                        + " A topic with a subscriber or a fence stays listed, with the end of its log.");
    }

    static List<String> argumentsOf(String verb) {
        return switch (verb) {
            case "edit" -> List.of(VALUE);
            case "remove" -> List.of(CONFIRM);
            default -> List.of();
        };
    }

    static String nameOf(String key) {
        return key.isEmpty() ? "the state" : "the entry '" + Text.quote(key) + "'";
    }

    void edit(ValueRules rules) {
        String text = action.argument(VALUE);
        Entry entry = expectedEntry();
        byte[] bytes = rules.replacement(text, Objects.requireNonNullElse(TopicInventory.bytesOf(entry), new byte[0]));
        store.requireRoom(action.id());
        replace(entry, Mutation.put(entry.key(), Payload.ofBytes(bytes), LeaseRule.keep()));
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

    /** Deletes the entries, and then gives the topic an idle time, so that the store drops it as it drops any idle topic. */
    void remove() {
        if (!action.argument(CONFIRM).equals(action.id())) {
            throw new IllegalArgumentException("the argument 'confirm' must repeat the id '" + action.id() + "'");
        }
        TopicDetails details = details();
        if (!details.head().toString().equals(action.expected())) {
            throw new StaleActionException(action, "the topic now has the head " + details.head());
        }
        long deleted = 0;
        try {
            Page page = nextBatch(details.head().revision());
            while (!page.entries().isEmpty()) {
                deleteAll(page, details.options());
                deleted += page.entries().size();
                page = nextBatch(details.head().revision() + deleted);
            }
            TopicOptions expiring = details.options()
                    .withRetention(TopicOptions.Retention.changes(Limits.MAX_MUTATIONS))
                    .withIdleMillis(DROP_MILLIS);
            store.commit(action.id(), page.head(), expiring, List.of(), List.of());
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
