package io.distsync.event;

import io.distsync.version.Limits;

/** The keys of an event store's topic. docs/adr/0032-event-store-layout.md explains the layout. */
final class Keys {

    /** The prefix of the sequential entries that list the chunks of each commit. */
    static final String INDEX = "i";

    /** The size of all events that were ever appended. It is the last change of each append, and wakes readers. */
    static final String APPENDED = "appended";

    /** The {@link TrimMark}. */
    static final String TRIMMED = "trimmed";

    private Keys() {}

    /** Includes the length of the name, so the prefix of one stream never matches another stream. */
    static String stream(String stream) {
        return "e" + stream.length() + ":" + stream + "/";
    }

    static String chunk(String stream, long number) {
        return stream(stream) + sortable(number);
    }

    /** Puts a letter for the number of digits before the number, so keys sort numerically without padding. */
    static String sortable(long number) {
        String digits = Long.toString(number);
        return (char) ('a' + digits.length() - 1) + digits;
    }

    static String streamOf(String chunkKey) {
        return chunkKey.substring(chunkKey.indexOf(':') + 1, chunkKey.lastIndexOf('/'));
    }

    static long numberOf(String chunkKey) {
        return Long.parseLong(chunkKey, chunkKey.lastIndexOf('/') + 2, chunkKey.length(), 10);
    }

    static String index(long revision) {
        String digits = Long.toString(revision);
        return INDEX + "0".repeat(Limits.SEQUENCE_DIGITS - digits.length()) + digits;
    }

    static String snapshot(String stream) {
        return "s:" + stream;
    }

    static String appendReceipt(String stream, String firstEventId) {
        return "r" + stream(stream) + firstEventId;
    }

    static String commandReceipt(String stream, String commandId) {
        return "c" + stream(stream) + commandId;
    }
}
