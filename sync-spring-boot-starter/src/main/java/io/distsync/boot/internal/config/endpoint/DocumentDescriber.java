package io.distsync.boot.internal.config.endpoint;

import io.distsync.config.ConfigDocument;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.boot.actuate.endpoint.SanitizableData;
import org.springframework.boot.actuate.endpoint.Sanitizer;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;

/** Converts documents to response bodies, and masks their values. */
public final class DocumentDescriber {

    private static final Pattern SECRET_KEY =
            Pattern.compile("(?i)pass|pwd|secret|key|token|credential|auth|private|salt");
    private static final Pattern SECRET_VALUE =
            Pattern.compile("(?i)://|(password|pwd|secret|key|token)\"?\\s*[=:]|-----BEGIN");

    private final SyncConfigEndpointProperties properties;
    private final Sanitizer sanitizer;

    public DocumentDescriber(SyncConfigEndpointProperties properties, Stream<SanitizingFunction> custom) {
        SanitizingFunction secrets = SanitizingFunction.sanitizeValue()
                .ifLikelySensitive()
                .ifKeyMatches(SECRET_KEY.asPredicate())
                .ifValueStringMatches(SECRET_VALUE.asPredicate());
        this.properties = properties;
        this.sanitizer = new Sanitizer(Stream.concat(Stream.of(secrets), custom).toList());
    }

    Map<String, Object> describe(ConfigDocument document, SecurityContext security) {
        Map<String, Object> body = header(document);
        body.put("values", mask(document, security));
        return body;
    }

    /**
     * Lists the added, replaced and removed values. A hidden value that the change sets always counts as replaced.
     * Otherwise, a series of dry runs could guess it.
     */
    Map<String, Object> describeDifference(
            ConfigDocument before, ConfigDocument after, Set<String> assigned, SecurityContext security) {
        Map<String, String> removed = mask(before, security);
        Map<String, String> added = new LinkedHashMap<>();
        Map<String, Object> replaced = new LinkedHashMap<>();
        mask(after, security).forEach((key, to) -> {
            String from = removed.remove(key);
            String stored = before.values().get(key);
            if (from == null) {
                added.put(key, to);
            } else if (!Objects.equals(stored, after.values().get(key))
                    || (assigned.contains(key) && !from.equals(stored))) {
                replaced.put(key, new TreeMap<>(Map.of("from", from, "to", to)));
            }
        });
        return new TreeMap<>(Map.of("added", added, "replaced", replaced, "removed", removed));
    }

    private Map<String, String> mask(ConfigDocument document, SecurityContext security) {
        boolean show = properties.showValues().isShown(security, properties.roles());
        Map<String, String> values = new LinkedHashMap<>();
        document.values()
                .forEach((key, value) -> values.put(
                        key, String.valueOf(sanitizer.sanitize(new SanitizableData(null, key, value), show))));
        return values;
    }

    /** Lists the changed keys of each version whose predecessor is known. */
    List<Map<String, Object>> describeHistory(List<ConfigDocument> newestFirst) {
        List<Map<String, Object>> versions = new ArrayList<>();
        for (int i = 0; i < newestFirst.size(); i++) {
            ConfigDocument document = newestFirst.get(i);
            ConfigDocument previous =
                    i + 1 < newestFirst.size() ? newestFirst.get(i + 1) : ConfigDocument.empty(document.profile());
            Map<String, Object> body = header(document);
            if (previous.version() == document.version() - 1) {
                body.put("changedKeys", document.changedKeys(previous));
            }
            versions.add(body);
        }
        return versions;
    }

    private static Map<String, Object> header(ConfigDocument document) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("profile", document.profile());
        body.put("version", document.version());
        if (document.version() > 0) {
            body.put("author", document.author());
            body.put("reason", document.reason());
            body.put("time", document.time().toString());
        }
        return body;
    }
}
