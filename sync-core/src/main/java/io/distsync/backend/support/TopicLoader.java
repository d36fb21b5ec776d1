package io.distsync.backend.support;

import io.distsync.backend.Change;
import io.distsync.backend.Entry;
import io.distsync.backend.RequestId;
import io.distsync.backend.TopicPart;
import io.distsync.error.RejectedException;
import io.distsync.version.Limits;
import io.distsync.version.Version;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the parts of a restored topic to the forms that a {@link TopicStore} holds. */
final class TopicLoader {

    /**
     * The fence whose revision counts the loaded parts of an unfinished topic. As a fence, the count is part of each image and
     * keeps the topic from being dropped. The name is too long for a commit to use.
     */
    static final String PARTS_FENCE = "#".repeat(Limits.MAX_KEY_LENGTH + 1);

    /** The digest of a loaded commit, whose request id belongs to another store. */
    static final long FOREIGN_DIGEST = 0x6c6f61646564L;

    private TopicLoader() {}

    /** Returns the change that stands for the write of an entry. */
    static Change written(Entry entry) {
        return new Change(
                entry.version(),
                0,
                entry.key(),
                Version.ABSENT,
                entry.payload(),
                Change.Cause.WRITE,
                RequestId.NONE,
                0,
                1);
    }

    /**
     * Splits the log of a part into commits.
     *
     * @throws RejectedException if the changes do not continue the position of the part
     */
    static List<List<@Nullable Change>> commits(TopicPart part) {
        List<List<@Nullable Change>> commits = new ArrayList<>();
        List<@Nullable Change> commit = new ArrayList<>();
        long revision = part.position().revision();
        for (Change change : part.log()) {
            if (change.version().revision() != ++revision || change.index() != commit.size()) {
                throw new RejectedException("the log of part " + part.index() + " of topic '" + part.topic()
                        + "' has a gap before " + change.version());
            }
            commit.add(change);
            if (change.endsCommit()) {
                commits.add(commit);
                commit = new ArrayList<>();
            }
        }
        return commits;
    }

    /** Returns a log in which the write of each current entry is the object that the entry holds, as after a commit. */
    static ChangeLog sharingPayloads(ChangeLog log, StoredEntries table) {
        ChangeLog shared = new ChangeLog(log.base());
        for (TopicImage.LoggedCommit commit : log.commits()) {
            List<@Nullable Change> changes = new ArrayList<>(commit.outcomes().size());
            for (Change change : ChangeLog.effective(commit.outcomes())) {
                changes.add(sharingPayload(change, table.get(change.key())));
            }
            shared.append(changes, commit.digest(), commit.millis());
        }
        return shared;
    }

    private static Change sharingPayload(Change change, @Nullable StoredEntry entry) {
        if (entry == null || !entry.version().equals(change.version())) {
            return change;
        }
        entry.written = new Change(
                change.version(),
                change.previousLink(),
                change.key(),
                change.previous(),
                entry.payload(),
                change.cause(),
                change.request(),
                change.index(),
                change.count(),
                change.headers());
        return entry.written;
    }
}
