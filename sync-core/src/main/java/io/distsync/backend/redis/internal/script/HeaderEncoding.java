package io.distsync.backend.redis.internal.script;

import io.distsync.backend.support.KeyEncoding;
import io.distsync.backend.support.MalformedDataException;
import io.distsync.version.Limits;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Encodes the headers of changes for storage. The headers of one change form a URL query ({@code
 * name=value&name=value}), and commas separate the changes. UTF-8 cannot represent an unpaired surrogate, so it is
 * encoded as in a key.
 */
final class HeaderEncoding {

    private static final Pattern ENCODED_SURROGATE = Pattern.compile("%ED%[AB]\\p{XDigit}%[89AB]\\p{XDigit}");
    private static final HexFormat ESCAPES = HexFormat.of().withPrefix("%").withUpperCase();

    private HeaderEncoding() {}

    /** Encodes the headers of each change as ASCII text. */
    static byte[] bytes(List<Map<String, String>> headers) {
        return headers.stream()
                .map(HeaderEncoding::query)
                .collect(Collectors.joining(","))
                .getBytes(StandardCharsets.US_ASCII);
    }

    private static String query(Map<String, String> headers) {
        return headers.entrySet().stream()
                .map(header -> encoded(header.getKey()) + "=" + encoded(header.getValue()))
                .collect(Collectors.joining("&"));
    }

    /** {@link URLEncoder} replaces an unpaired surrogate with a question mark, and on JDK 25 it can drop one. */
    private static String encoded(String text) {
        return text.codePoints().anyMatch(HeaderEncoding::isUnpaired)
                ? text.codePoints().mapToObj(HeaderEncoding::encoded).collect(Collectors.joining())
                : URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static boolean isUnpaired(int codePoint) {
        return Character.getType(codePoint) == Character.SURROGATE;
    }

    private static String encoded(int codePoint) {
        String text = Character.toString(codePoint);
        return isUnpaired(codePoint)
                ? ESCAPES.formatHex(KeyEncoding.encode(text))
                : URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /**
     * Decodes the headers of the given number of changes.
     *
     * @throws MalformedDataException if the text is malformed, has a different number of changes, or exceeds a limit
     */
    static List<Map<String, String>> parse(byte[] bytes, int changes) {
        String[] queries = new String(bytes, StandardCharsets.US_ASCII).split(",", -1);
        if (queries.length != changes) {
            throw new MalformedDataException(
                    "found headers for " + queries.length + " changes, but expected " + changes);
        }
        List<Map<String, String>> headers = new ArrayList<>(changes);
        for (String query : queries) {
            headers.add(parse(query));
        }
        return headers;
    }

    private static Map<String, String> parse(String query) {
        if (query.isEmpty()) {
            return Map.of();
        }
        Map<String, String> headers = new HashMap<>();
        for (String header : query.split("&", -1)) {
            int at = header.indexOf('=');
            if (at < 0) {
                throw new MalformedDataException("a header has no value");
            }
            headers.put(decoded(header.substring(0, at)), decoded(header.substring(at + 1)));
        }
        try {
            return Limits.checkHeaders(headers);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException("headers exceed a limit: " + e.getMessage());
        }
    }

    private static String decoded(String text) {
        try {
            String withSurrogates = text.contains("%ED")
                    ? ENCODED_SURROGATE
                            .matcher(text)
                            .replaceAll(found -> KeyEncoding.decode(ESCAPES.parseHex(found.group())))
                    : text;
            return URLDecoder.decode(withSurrogates, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException("a header is not URL-encoded");
        }
    }
}
