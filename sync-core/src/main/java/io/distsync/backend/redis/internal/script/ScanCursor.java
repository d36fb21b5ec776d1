package io.distsync.backend.redis.internal.script;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a listing of topics. It contains no state of a node, so any node can continue the listing.
 *
 * @param layout the layout of the primaries for which {@code primary} is valid
 * @param primary the index of the server that is being scanned
 * @param position a digest of the incarnation of that server, and the cursor of its SCAN
 */
public record ScanCursor(String layout, int primary, String position) {

    /** The position at the start and at the end of a scan. */
    static final String BOUNDARY = "0";

    public static final ScanCursor START = new ScanCursor("0", 0, BOUNDARY);

    private static final Pattern POSITION = Pattern.compile("0|[0-9a-f]{12}-\\d{1,64}");
    private static final Pattern CURSOR = Pattern.compile("([0-9a-f]{1,16})\\.(\\d{1,5})\\.(" + POSITION + ")");

    /** Parses the cursor of a listing of topics. */
    public static ScanCursor parse(@Nullable String cursor) {
        if (cursor == null) {
            return START;
        }
        Matcher parts = match(CURSOR, cursor);
        return new ScanCursor(parts.group(1), Integer.parseInt(parts.group(2)), parts.group(3));
    }

    /** Parses the cursor of a listing of fences, which is only a position. */
    public static String parsePosition(@Nullable String cursor) {
        return cursor == null ? BOUNDARY : match(POSITION, cursor).group();
    }

    private static Matcher match(Pattern pattern, String cursor) {
        Matcher parts = pattern.matcher(cursor);
        if (!parts.matches()) {
            throw new IllegalArgumentException("the cursor is malformed; pass the one that the previous page returned");
        }
        return parts;
    }

    /** Returns this cursor if it is valid for the primaries. Otherwise the listing starts again. */
    public ScanCursor on(String currentLayout, int primaries) {
        return layout.equals(currentLayout) && primary < primaries ? this : new ScanCursor(currentLayout, 0, BOUNDARY);
    }

    /** Returns the argument for SCAN. Each server process orders its keys differently, so another one starts again. */
    public String argumentFor(String incarnation) {
        String server = digest(incarnation);
        return position.startsWith(server) ? position.substring(server.length()) : BOUNDARY;
    }

    /** Returns the cursor after a step for which SCAN has returned {@code next}. */
    public ScanCursor advance(String incarnation, String next) {
        return next.equals(BOUNDARY)
                ? new ScanCursor(layout, primary + 1, BOUNDARY)
                : new ScanCursor(layout, primary, digest(incarnation) + next);
    }

    private static String digest(String incarnation) {
        return HexFormat.of().formatHex(Sha1.of(ScriptArguments.ascii(incarnation)), 0, 6) + "-";
    }

    public String text() {
        return layout + "." + primary + "." + position;
    }
}
