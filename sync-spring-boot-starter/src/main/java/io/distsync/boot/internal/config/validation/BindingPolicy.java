package io.distsync.boot.internal.config.validation;

import io.distsync.boot.internal.config.binding.PropertiesType;
import io.distsync.boot.internal.config.document.DocumentSources;
import io.distsync.boot.internal.config.document.KeyRule;
import io.distsync.config.ConfigPolicy;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Accepts a change if this node could bind it.
 *
 * @param listed whether {@code sync.config.prefixes} defines the keys
 */
public record BindingPolicy(
        KeyRule keys, boolean listed, KeyPaths paths, DocumentSources sources, PropertiesBinder binder)
        implements ConfigPolicy {

    public static BindingPolicy of(List<String> prefixes, DocumentSources sources, PropertiesBinder binder) {
        KeyRule keys = prefixes.isEmpty()
                ? KeyRule.of(binder.types().stream().map(PropertiesType::prefix).toList())
                        .withLogging()
                : KeyRule.of(prefixes);
        return new BindingPolicy(keys, !prefixes.isEmpty(), KeyPaths.of(binder), sources, binder);
    }

    @Override
    public void checkKey(String key) {
        keys.check(key);
        if (!listed
                && binder.types().stream().anyMatch(type -> !isWritableByDefault(type) && covers(type, key))
                && binder.types().stream().noneMatch(type -> isWritableByDefault(type) && covers(type, key))
                && !KeyRule.of(List.of()).withLogging().allows(KeyRule.name(key))) {
            throw new InvalidConfigException(
                    List.of(
                            "'" + key + "' belongs to a bean that cannot be validated completely,"
                                    + " so a wrong value may prevent the next start; force the change, or list all prefixes in sync.config.prefixes"));
        }
    }

    private boolean isWritableByDefault(PropertiesType type) {
        return type.simple() || binder.checksCompletely(type);
    }

    /** Returns the prefixes of the types that bind one of the keys, and that cannot be validated completely. */
    public List<String> partlyCheckedPrefixes(Collection<String> changedKeys) {
        return binder.types().stream()
                .filter(type ->
                        !binder.checksCompletely(type) && changedKeys.stream().anyMatch(key -> covers(type, key)))
                .map(PropertiesType::prefix)
                .distinct()
                .toList();
    }

    public static boolean covers(PropertiesType type, String key) {
        return KeyRule.of(List.of(type.prefix())).allows(KeyRule.name(key));
    }

    @Override
    public void checkForcedKey(String key) {
        KeyRule.checkWithAnyPrefix(key);
    }

    @Override
    public Object identity(String key) {
        return KeyRule.name(key);
    }

    @Override
    public List<Object> path(String key) {
        return paths.path(key);
    }

    @Override
    public List<String> profilesWith(String profile) {
        return sources.profiles().contains(profile) ? sources.profiles() : List.of(profile);
    }

    @Override
    public void validate(ConfigSnapshot candidate) {
        candidate.documents().forEach(document -> paths.check(document.values().keySet()));
        List<String> doubts = binder.bind(candidate).doubts();
        if (!doubts.isEmpty()) {
            throw new InvalidConfigException(doubts);
        }
    }

    @Override
    public Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return binder.overridden(profile, candidate);
    }

    /** Returns the keys of the profile's document that nothing on this node binds. The candidate may be invalid. */
    public List<String> unboundKeys(String profile, ConfigSnapshot candidate) {
        return binder.unboundKeys(profile, candidate);
    }
}
