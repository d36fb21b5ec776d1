package io.distsync.cache.internal.key;

import java.net.URI;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Gives equal URIs one text, which is their usual spelling (RFC 3986, section 6.2.2.1). */
final class Uris {

    private static final Pattern ESCAPE = Pattern.compile("%\\p{XDigit}{2}");

    private Uris() {}

    /** Returns whether the URI is like {@code file:/a} or the equal {@code file:///a}. The JDK produces both. */
    static boolean hasTwoUsualSpellings(URI uri) {
        return "file".equalsIgnoreCase(uri.getScheme()) && !uri.isOpaque() && uri.getRawAuthority() == null;
    }

    static String spell(URI uri) {
        if (hasTwoUsualSpellings(uri)) {
            return uri.toString();
        }
        String text = part("", uri.getScheme(), ":").toLowerCase(Locale.ROOT)
                + (uri.isOpaque()
                        ? uri.getRawSchemeSpecificPart()
                        : authority(uri) + uri.getRawPath() + part("?", uri.getRawQuery(), ""))
                + part("#", uri.getRawFragment(), "");
        return ESCAPE.matcher(text).replaceAll(escape -> escape.group().toUpperCase(Locale.ROOT));
    }

    private static String authority(URI uri) {
        if (uri.getHost() != null) {
            return "//" + part("", uri.getRawUserInfo(), "@") + uri.getHost().toLowerCase(Locale.ROOT)
                    + (uri.getPort() < 0 ? "" : ":" + uri.getPort());
        }
        // Without an empty authority, the start of such a path would read as a host.
        return uri.getRawAuthority() == null && uri.getRawPath().startsWith("//")
                ? "//"
                : part("//", uri.getRawAuthority(), "");
    }

    private static String part(String prefix, @Nullable String text, String suffix) {
        return text == null ? "" : prefix + text + suffix;
    }
}
