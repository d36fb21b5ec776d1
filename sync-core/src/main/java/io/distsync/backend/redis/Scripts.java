package io.distsync.backend.redis;

import io.distsync.backend.support.MalformedDataException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The Lua scripts of one backend. Each script text contains the {@linkplain ServerInfo#incarnation() incarnation} of
 * its server. A restarted or promoted server does not have that text and replies {@code NOSCRIPT}.
 */
final class Scripts {

    /** The scripts, named after their resources. */
    enum Kind {
        COMMIT,
        PUT,
        QUEUE,
        READ,
        PAGE,
        HISTORY,
        KEEPALIVE,
        RENEW,
        SWEEP,
        DUE,
        OUTBOX;

        boolean commits() {
            return this == COMMIT || this == PUT || this == QUEUE;
        }

        private String resource() {
            return name().toLowerCase(Locale.ROOT) + ".lua";
        }
    }

    /**
     * A script for one incarnation.
     *
     * @param digest the SHA-1 digest for EVALSHA
     */
    record Script(String text, String digest) {}

    /** The scripts that do not start with {@code topic.lua}. */
    private static final Set<Kind> STAND_ALONE =
            EnumSet.of(Kind.PUT, Kind.QUEUE, Kind.PAGE, Kind.RENEW, Kind.DUE, Kind.OUTBOX);

    /** The numbers from 0 to 255 in hexadecimal. In Lua, a lookup is cheaper than formatting. */
    private static final String HEX =
            IntStream.range(0, 256).mapToObj("%02x"::formatted).collect(Collectors.joining());

    private static final Pattern INCLUDE = Pattern.compile("(?m)^ *-- @include (\\S+)$");

    private final Map<Kind, String> texts = new EnumMap<>(Kind.class);

    /**
     * Loads the scripts and fills in the settings of the backend.
     *
     * @param channel the prefix of all channels
     * @param sharded whether to use sharded channels
     * @param broadcast whether there is a {@link Broadcaster}. If so, lines that end in {@code -- @channel} are
     *     removed. Otherwise, lines that end in {@code -- @broadcast} are removed.
     * @param rewriteScripts rewrites each script; tests use it to control the clock of the server
     */
    Scripts(String prefix, String channel, boolean sharded, boolean broadcast, UnaryOperator<String> rewriteScripts) {
        Pattern otherModeLines = Pattern.compile("(?m)^.* -- @" + (broadcast ? "channel" : "broadcast") + "\n");
        String prelude = load("topic.lua");
        String sections = load("common.lua");
        for (Kind kind : Kind.values()) {
            String source = (STAND_ALONE.contains(kind) ? "" : prelude) + load(kind.resource());
            String text =
                    otherModeLines.matcher(expandIncludes(source, sections)).replaceAll("");
            texts.put(
                    kind,
                    rewriteScripts.apply(text.replace("@prefix@", prefix)
                            .replace("@channel@", channel)
                            .replace("@hex@", HEX)
                            .replace("@publish@", sharded ? "SPUBLISH" : "PUBLISH")
                            .replace("@followed@", sharded ? "SHARDNUMSUB" : "NUMSUB")));
        }
    }

    /**
     * Returns the scripts for one incarnation of a server.
     *
     * @param former earlier incarnations that had the same data
     */
    Map<Kind, Script> forIncarnation(String incarnation, List<String> former) {
        String formerTable = former.stream()
                .map(each -> "['" + requireValid(each) + "'] = true")
                .collect(Collectors.joining(", "));
        String pattern = requireValid(incarnation).replace("-", "%-");
        Map<Kind, Script> scripts = new EnumMap<>(Kind.class);
        texts.forEach((kind, text) -> {
            String resolved = text.replace("@incarnation@", incarnation)
                    .replace("@pattern@", pattern)
                    .replace("@former@", formerTable);
            byte[] hash = Sha1.of(resolved.getBytes(StandardCharsets.UTF_8));
            scripts.put(kind, new Script(resolved, HexFormat.of().formatHex(hash)));
        });
        return scripts;
    }

    /** Replaces each include line with the named section, which may include other sections. */
    static String expandIncludes(String source, String sections) {
        return INCLUDE.matcher(source)
                .replaceAll(include ->
                        Matcher.quoteReplacement(expandIncludes(section(include.group(1), sections), sections)));
    }

    private static String section(String name, String sections) {
        Matcher section = Pattern.compile("(?s)-- @section " + name + "\\R(.*?)\\R-- @end")
                .matcher(sections);
        if (!section.find()) {
            throw new IllegalStateException("common.lua has no section '" + name + "'");
        }
        return section.group(1);
    }

    static String load(String name) {
        try (InputStream resource = Scripts.class.getResourceAsStream(name)) {
            if (resource == null) {
                throw new IllegalStateException("script " + name + " is missing");
            }
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String requireValid(String incarnation) {
        if (!incarnation.matches("[A-Za-z0-9-]+")) {
            throw new MalformedDataException("invalid server incarnation: '" + incarnation + "'");
        }
        return incarnation;
    }
}
