package io.distsync.boot.internal.config.endpoint;

import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.importing.LiveEnvironment;
import io.distsync.boot.internal.config.validation.BindingPolicy;
import io.distsync.boot.internal.config.validation.PropertiesBinder;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.BindMethod;

/**
 * Finds the parts of an accepted change that may not have the intended effect.
 *
 * @param rebindsBeans whether Spring Cloud binds mutable properties beans again
 */
public record ChangeHints(BindingPolicy policy, LiveEnvironment live, boolean rebindsBeans) {

    private static final Pattern ELEMENT = Pattern.compile("(.+?)\\[\\d+].*");

    /** Returns the profiles whose documents {@link #unboundKeys} needs. */
    List<String> profilesWith(String profile) {
        return policy.profilesWith(profile);
    }

    List<String> unboundKeys(ConfigSnapshot before, ConfigDocument next) {
        return policy.unboundKeys(next.profile(), with(before, next));
    }

    /**
     * The reasons why this node would not use the values of a document.
     *
     * @param refusals the reasons that a restart does not remove
     */
    public record Obstacles(List<String> restartRequired, List<String> refusals) {

        boolean isEmpty() {
            return restartRequired.isEmpty() && refusals.isEmpty();
        }
    }

    /** A dry run must not reveal that a bean already has an assigned value, and must not reach the callbacks of beans. */
    public Obstacles obstacles(
            ConfigSnapshot before, ConfigDocument next, Set<String> keys, Set<String> assigned, boolean dryRun) {
        Set<String> guessed = dryRun ? assigned : Set.of();
        List<String> active = policy.sources().profiles();
        if (!active.contains(next.profile())) {
            return new Obstacles(
                    List.of(),
                    List.of("profile '" + next.profile() + "' is not active on this node, which uses " + active));
        }
        ConfigSnapshot after = with(before, next);
        try {
            PropertiesBinder.Result bound = policy.binder().bind(after);
            List<String> restartRequired =
                    new ArrayList<>(policy.binder().restartRequired(with(before, scrambled(next, guessed))));
            outdatedBeans(bound, keys, guessed).forEach(restartRequired::add);
            if (!dryRun) {
                restartRequired.addAll(live.keptProperties(bound));
            }
            return new Obstacles(
                    restartRequired,
                    policy.sources().ignoredKeys(after).stream()
                            .filter(keys::contains)
                            .map(key -> "this node ignores '" + key + "', which is outside sync.config.prefixes")
                            .toList());
        } catch (InvalidConfigException forced) {
            return new Obstacles(
                    List.of(), List.of("this node rejects the version: " + String.join("; ", forced.problems())));
        }
    }

    private Stream<String> outdatedBeans(PropertiesBinder.Result bound, Set<String> keys, Set<String> guessed) {
        return live.types().stream()
                .filter(type -> !live.follows(type) && !(rebindsBeans && type.method() == BindMethod.JAVA_BEAN))
                .filter(type -> binds(type, guessed) || (binds(type, keys) && !startedWith(type, bound)))
                .map(type -> keys.stream()
                                .filter(key -> BindingPolicy.covers(type, key))
                                .sorted()
                                .collect(Collectors.joining(", "))
                        + ": @ConfigurationProperties " + type.type().getName() + ", which no LiveProperties follows");
    }

    private static ConfigDocument scrambled(ConfigDocument document, Set<String> keys) {
        Map<String, String> values = new LinkedHashMap<>(document.values());
        values.replaceAll((key, value) -> keys.contains(key) ? UUID.randomUUID().toString() : value);
        return new ConfigDocument(
                document.profile(), document.version(), values, document.author(), document.reason(), document.time());
    }

    private static boolean binds(PropertiesType type, Set<String> keys) {
        return keys.stream().anyMatch(key -> BindingPolicy.covers(type, key));
    }

    private boolean startedWith(PropertiesType type, PropertiesBinder.Result bound) {
        return live.originalInputs(type)
                .filter(inputs -> inputs.equals(bound.inputs().get(type.beanName())))
                .isPresent();
    }

    private static ConfigSnapshot with(ConfigSnapshot before, ConfigDocument next) {
        return new ConfigSnapshot(before.documents().stream()
                .map(document -> document.profile().equals(next.profile()) ? next : document)
                .toList());
    }

    /**
     * Returns the warnings about a change.
     *
     * @param removed the names that the change removes from the document
     */
    public List<String> warnings(ConfigSnapshot snapshot, ConfigDocument next, List<String> removed) {
        ConfigDocument before = snapshot.document(next.profile());
        List<String> warnings = new ArrayList<>();
        Set<List<Object>> stored = pathsAndParents(before);
        removed.stream()
                .filter(name -> !stored.contains(policy.path(name)))
                .forEach(name -> warnings.add("'" + name + "' cannot be removed, because the document lacks it"));
        policy.partlyCheckedPrefixes(next.changedKeys(before))
                .forEach(prefix -> warnings.add("'" + prefix
                        + "' cannot be validated completely, so a wrong value may prevent the next start"));
        List<String> newLists = next.changedKeys(before).stream()
                .map(ELEMENT::matcher)
                .filter(Matcher::matches)
                .map(element -> element.group(1))
                .distinct()
                .filter(list -> !stored.contains(policy.path(list)))
                .toList();
        policy.binder()
                .defined(newLists, snapshot)
                .forEach(list ->
                        warnings.add("another source also defines the list '" + list + "', and lists are not merged"));
        return warnings;
    }

    private Set<List<Object>> pathsAndParents(ConfigDocument document) {
        Set<List<Object>> paths = new HashSet<>();
        for (String key : document.values().keySet()) {
            List<Object> path = policy.path(key);
            for (int length = 1; length <= path.size(); length++) {
                paths.add(path.subList(0, length));
            }
        }
        return paths;
    }
}
