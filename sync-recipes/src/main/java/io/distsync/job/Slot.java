package io.distsync.job;

import io.distsync.internal.message.Text;
import org.jspecify.annotations.Nullable;

/**
 * The unit that has due times of its own: a job, or one shard of a job.
 *
 * @param shards the number of shards, or 0 for a job without shards
 * @param index the index of the shard, or 0
 */
record Slot(String job, int shards, int index) {

    static final String DEFINITION = "job/";
    static final String STATE = "state/";
    static final String LEASE = "lease/";
    static final String HISTORY = "history/";

    private static final int RECORDS_OF_A_JOB = 20;
    private static final int RECORDS_OF_A_SHARD = 4;

    /** Parses a key that follows its prefix with {@code JOB/SHARDS/INDEX}. The name of the job may contain slashes. */
    static Slot parse(String prefix, String key) {
        int index = key.lastIndexOf('/');
        int shards = key.lastIndexOf('/', index - 1);
        return new Slot(
                key.substring(prefix.length(), shards),
                Integer.parseInt(key, shards + 1, index, 10),
                Integer.parseInt(key, index + 1, key.length(), 10));
    }

    static Slot ofHistoryKey(String key) {
        return parse(HISTORY, key.substring(0, key.lastIndexOf('/')));
    }

    String key(String prefix) {
        return prefix + job + "/" + shards + "/" + index;
    }

    /** Returns the key of the record with this number. The keys form a ring, so a new record replaces the oldest one. */
    String historyKey(long number) {
        return key(HISTORY) + "/" + number % (shards == 0 ? RECORDS_OF_A_JOB : RECORDS_OF_A_SHARD);
    }

    @Nullable
    Integer shard() {
        return shards == 0 ? null : index;
    }

    @Override
    public String toString() {
        return "job '" + Text.printable(job) + "'" + (shards == 0 ? "" : ", shard " + index);
    }
}
