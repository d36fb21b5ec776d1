package io.distsync.event.internal.format;

import io.distsync.version.Limits;
import java.util.UUID;

/** The keys of an event store's topic. docs/adr/0032-event-store-layout.md explains the layout. */
public final class Keys {

    /** The prefix of the sequential entries that list the chunks of each commit. */
    public static final String INDEX = "i";

    /** The size of all events that were ever appended. It is the last change of each append, and wakes readers. */
    public static final String APPENDED = "appended";

    /** The {@link TrimMark}. */
    public static final String TRIMMED = "trimmed";

    /** The sum of the corrections to the size: what erasures and redactions have changed, and what trims have left. */
    static final String RESIZED = "resized";

    /** The prefix of the entries of all streams. */
    public static final String STREAMS = "e";

    /** The prefix of each {@link Deletion}. */
    public static final String DELETIONS = "d:";

    /** The prefix of the entries that name the cohorts with trimmed events. */
    public static final String TRIMMED_COHORTS = "t:";

    private static final String COHORTS = "g";

    private Keys() {}

    /** Includes the length of the name, so the prefix of one stream never matches another stream. */
    public static String stream(String stream) {
        return STREAMS + stream.length() + ":" + stream + "/";
    }

    /** Returns a key that sorts after all entries of the stream, and before those of the next stream. */
    public static String endOfStream(String stream) {
        return stream(stream) + "~";
    }

    public static String chunk(String stream, long number) {
        return stream(stream) + sortable(number);
    }

    /** Puts a letter for the number of digits before the number, so keys sort numerically without padding. */
    public static String sortable(long number) {
        String digits = Long.toString(number);
        return (char) ('a' + digits.length() - 1) + digits;
    }

    public static String streamOf(String chunkKey) {
        return chunkKey.substring(chunkKey.indexOf(':') + 1, chunkKey.lastIndexOf('/'));
    }

    public static long numberOf(String chunkKey) {
        return Long.parseLong(chunkKey, chunkKey.lastIndexOf('/') + 2, chunkKey.length(), 10);
    }

    static String cohort(UUID id) {
        return COHORTS + id.toString().replace("-", "");
    }

    public static String sharedChunk(String cohort, int index) {
        return cohort + "/" + sortable(index);
    }

    /** Returns the key whose existence closes the cohort for further events. */
    public static String seal(String cohort) {
        return cohort + "/sealed";
    }

    /** Returns whether this is the key of a cohort, a shared chunk or a seal. */
    public static boolean isOfCohort(String key) {
        return key.startsWith(COHORTS);
    }

    /** Returns whether this is the key of a chunk or of a pointer. */
    public static boolean mayBeChunk(String key) {
        return key.startsWith(STREAMS) || isSharedChunk(key);
    }

    public static boolean isSharedChunk(String key) {
        return isOfCohort(key) && key.contains("/") && !key.equals(seal(cohortOf(key)));
    }

    public static String cohortOf(String key) {
        int slash = key.indexOf('/');
        return slash < 0 ? key : key.substring(0, slash);
    }

    public static String index(long revision) {
        String digits = Long.toString(revision);
        return INDEX + "0".repeat(Limits.SEQUENCE_DIGITS - digits.length()) + digits;
    }

    public static String snapshot(String stream) {
        return "s:" + stream;
    }

    public static String deletion(String stream) {
        return DELETIONS + stream;
    }

    public static String appendReceipt(String stream, String firstEventId) {
        return "r" + stream(stream) + firstEventId;
    }

    public static String commandReceipt(String stream, String commandId) {
        return "c" + stream(stream) + commandId;
    }
}
