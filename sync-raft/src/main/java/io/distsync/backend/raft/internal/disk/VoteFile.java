package io.distsync.backend.raft.internal.disk;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The file in which Ratis stores the term and the vote of a member. Ratis replaces it even if writing the new content has failed,
 * so an election on a full disk leaves it empty.
 */
public final class VoteFile {

    /**
     * The vote of a member in a term.
     *
     * @param votedFor the id of a member, or an empty text
     */
    public record Vote(long term, String votedFor) {}

    private final Path file;

    public VoteFile(Path storage) {
        file = storage.resolve(MemberDirectory.LOG).resolve("raft-meta");
    }

    public boolean isEmpty() throws IOException {
        return Files.exists(file) && Files.size(file) == 0;
    }

    /** Writes the vote that a stopped server had in memory, if the file has lost its content. */
    public void restore(Vote vote) throws IOException {
        if (isEmpty()) {
            Properties properties = new Properties();
            properties.setProperty("term", Long.toString(vote.term()));
            properties.setProperty("votedFor", vote.votedFor());
            ByteArrayOutputStream content = new ByteArrayOutputStream();
            properties.store(content, null);
            DurableFiles.write(file, content.toByteArray());
        }
    }

    /** A member that has forgotten its vote could elect a second leader in the same term. */
    void verify() throws IOException {
        if (isEmpty()) {
            throw new DamageException("the term and the vote are missing in " + file);
        }
    }
}
