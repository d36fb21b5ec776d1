package io.distsync.registry;

import io.distsync.internal.text.TopicName;
import io.distsync.version.Version;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The entry with which an operator takes one registration out of service. It lies beside the instance's entry and has no lease,
 * so neither a write of the instance nor the loss of its lease removes it. Readers apply it to the instance.
 *
 * <p>In the stored format, the mark has the form of an instance that receives no calls. The commit that writes it also changes an
 * entry that is UP to DRAINING.
 */
final class OutOfServiceMark {

    static final String KEY_PREFIX = "sync.out-of-service:";

    private static final String ID = "id";
    private static final String STATUS = "status";

    private OutOfServiceMark() {}

    static String key(String instanceId) {
        return TopicName.of(KEY_PREFIX, instanceId);
    }

    static boolean isKey(String key) {
        return key.startsWith(KEY_PREFIX);
    }

    /** Returns the mark for a registration. */
    static StoredInstance of(StoredInstance stored) {
        ServiceInstance instance = stored.instance();
        return new StoredInstance(
                stored.registration(),
                stored.leaseMillis(),
                instance.withId(key(instance.id()))
                        .withWeight(0)
                        .withStatus(InstanceStatus.DRAINING)
                        .withMetadata(Map.of(
                                ID, instance.id(), STATUS, instance.status().name())));
    }

    /** Returns the id of the marked instance. */
    static String instanceId(StoredInstance mark) {
        return mark.instance().metadata().getOrDefault(ID, mark.instance().id());
    }

    /** Returns whether the mark is meant for this registration, and not for an earlier one with the same instance id. */
    static boolean appliesTo(@Nullable StoredInstance mark, StoredInstance stored) {
        return mark != null && mark.registration().equals(stored.registration());
    }

    /** Returns the instance as callers see it, given all marks of the service by key. */
    static ServiceInstance apply(Map<String, StoredInstance> marks, StoredInstance stored) {
        ServiceInstance instance = stored.instance();
        boolean withdrawn = !marks.isEmpty()
                && instance.status() == InstanceStatus.UP
                && appliesTo(marks.get(key(instance.id())), stored);
        return withdrawn ? instance.withStatus(InstanceStatus.DRAINING) : instance;
    }

    /** Returns whether the instance's entry is still the one that the commit of the mark changed from UP to DRAINING. */
    static boolean hasDrained(StoredInstance mark, Version markVersion, Version entryVersion) {
        return InstanceStatus.UP.name().equals(mark.instance().metadata().get(STATUS))
                && entryVersion.epoch() == markVersion.epoch()
                && entryVersion.revision() == markVersion.revision() + 1;
    }
}
