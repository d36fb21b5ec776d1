package io.distsync.backend.support;

/** Signals that data from a store or a feed does not have the format that this library writes. */
public final class MalformedDataException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private static final int MAX_LENGTH = 200;

    /** Creates an exception with a {@link #printable} copy of the message. The message must not contain payloads. */
    public MalformedDataException(String message) {
        super(printable(message));
    }

    /** Makes untrusted text safe to log: truncates it and replaces all but printable ASCII with question marks. */
    public static String printable(String text) {
        String start = text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...";
        return start.replaceAll("[^ -~]", "?");
    }
}
