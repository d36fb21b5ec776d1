package io.distsync.boot.autoconfigure.config;

import io.distsync.config.ConfigPolicy;
import io.distsync.config.ConfigSnapshot;
import java.util.List;
import java.util.Map;

/** Accepts a change if this node could bind it. */
record BindingPolicy(KeyRule keys, KeyPaths paths, DocumentSources sources, PropertiesBinder binder)
        implements ConfigPolicy {

    static BindingPolicy of(List<String> prefixes, DocumentSources sources, PropertiesBinder binder) {
        KeyRule keys = prefixes.isEmpty()
                ? KeyRule.of(binder.types().stream().map(PropertiesType::prefix).toList())
                        .withLogging()
                : KeyRule.of(prefixes);
        return new BindingPolicy(keys, KeyPaths.of(binder), sources, binder);
    }

    @Override
    public void checkKey(String key) {
        keys.check(key);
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
        binder.bind(candidate);
    }

    @Override
    public Map<String, String> overridden(String profile, ConfigSnapshot candidate) {
        return binder.overridden(profile, candidate);
    }

    /** Returns the keys of the profile's document that nothing on this node binds. The candidate may be invalid. */
    List<String> unboundKeys(String profile, ConfigSnapshot candidate) {
        return binder.unboundKeys(profile, candidate);
    }
}
