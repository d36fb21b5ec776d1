package io.distsync.internal.write;

import io.distsync.backend.Check;
import io.distsync.backend.Commit;
import io.distsync.internal.write.WriteSlot.Link;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Divides a commit into {@linkplain Commit#parts() parts}, so that a failed check holds back only the writes that share a slot or a fence. */
final class CommitParts {

    private record FenceName(String name) {}

    /** The first member that has each slot or fence. */
    private final Map<Object, Integer> owners = new HashMap<>();

    /** For each member, an earlier one of the same part, or else itself. */
    private final int[] earlier;

    CommitParts(List<? extends Write<?>> members) {
        earlier = new int[members.size()];
        for (int member = 0; member < earlier.length; member++) {
            earlier[member] = member;
            for (Link<Write<?>> link : members.get(member).links) {
                share(link.slot.key, member);
            }
            for (Check check : members.get(member).checks) {
                share(subjectOf(check), member);
            }
        }
    }

    private void share(Object subject, int member) {
        int one = of(Objects.requireNonNullElse(owners.putIfAbsent(subject, member), member));
        int other = of(member);
        earlier[Math.max(one, other)] = Math.min(one, other);
    }

    /** Returns the key of a check, or its fence. */
    static Object subjectOf(Check check) {
        if (check instanceof Check.Fence fence) {
            return new FenceName(fence.name());
        }
        return check instanceof Check.Exists exists ? exists.key() : ((Check.VersionIs) check).key();
    }

    /** Returns the part of the write at this index. The first write has part 0. */
    int of(int member) {
        return earlier[member] == member ? member : of(earlier[member]);
    }

    int of(Check check) {
        return of(Objects.requireNonNull(owners.get(subjectOf(check))));
    }
}
