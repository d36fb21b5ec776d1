package io.distsync.boot.internal.config.endpoint;

import io.distsync.boot.ConfigFiles;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigResult;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.internal.message.Text;
import java.nio.charset.Charset;
import java.security.Principal;
import java.util.Base64;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.StringUtils;

/**
 * Reads and changes the stored configuration. Writing requires {@code management.endpoint.syncconfig.access=unrestricted}.
 *
 * <p>Actuator accepts only flat JSON, so {@link ChangeFields} has converted the structured fields to text.
 */
@WebEndpoint(id = SyncConfigEndpoint.ID, defaultAccess = Access.READ_ONLY)
public final class SyncConfigEndpoint {

    public static final String ID = "syncconfig";

    /** A comma inside brackets belongs to the key of a map. */
    private static final Pattern REMOVED_NAME = Pattern.compile("(?:\\[[^\\[\\]\\n]*+]|[^,\\n])++");

    private static final int CONFLICT = 409;
    private static final int GATEWAY_TIMEOUT = 504;

    private final SyncConfig config;
    private final ConfigSection section;
    private final DocumentDescriber describer;
    private final ChangeHints hints;

    public SyncConfigEndpoint(
            SyncConfig config, ConfigSection section, DocumentDescriber describer, ChangeHints hints) {
        this.config = config;
        this.section = section;
        this.describer = describer;
        this.hints = hints;
    }

    @ReadOperation
    Map<String, Object> status() {
        return section.describe(Integer.MAX_VALUE);
    }

    @ReadOperation
    WebEndpointResponse<Object> document(SecurityContext security, @Selector String profile, @Nullable Long version) {
        return respond(() -> {
            Optional<ConfigDocument> document =
                    version == null ? Optional.of(config.read(profile)) : config.read(profile, version);
            return document.isPresent()
                    ? new WebEndpointResponse<>(describer.describe(document.get(), security))
                    : new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND);
        });
    }

    @ReadOperation
    WebEndpointResponse<Object> history(@Selector String profile, @Selector String history) {
        return respond(() -> history.equals("history")
                ? new WebEndpointResponse<>(
                        Map.of("versions", describer.describeHistory(config.history(profile, Integer.MAX_VALUE))))
                : new WebEndpointResponse<>(WebEndpointResponse.STATUS_NOT_FOUND));
    }

    @WriteOperation
    public WebEndpointResponse<Object> write(
            SecurityContext security,
            @Selector String profile,
            @Nullable Long expectedVersion,
            @Nullable String set,
            @Nullable String remove,
            @Nullable Long rollBackTo,
            @Nullable String fileName,
            @Nullable String fileBase64,
            @Nullable String charset,
            @Nullable String author,
            @Nullable String reason,
            @Nullable Boolean force,
            @Nullable Boolean dryRun) {
        return respond(() -> {
            if (expectedVersion == null
                    || Stream.of(set, remove, rollBackTo, fileBase64).allMatch(Objects::isNull)) {
                throw new IllegalArgumentException(
                        "a change needs expectedVersion, and set, remove, rollBackTo or fileBase64");
            }
            Principal user = security.getPrincipal();
            ConfigChange change = ConfigChange.of(profile, expectedVersion)
                    .rollBackTo(Objects.requireNonNullElse(rollBackTo, expectedVersion))
                    .setAll(fileBase64 == null ? Map.of() : parseFile(fileName, fileBase64, charset))
                    .author(user != null ? user.getName() : Objects.requireNonNullElse(author, ""))
                    .reason(Objects.requireNonNullElse(reason, ""));
            if (set != null) {
                ConfigFiles.edit(change, set);
            }
            if (Boolean.TRUE.equals(force)) {
                change.force();
            }
            Set<String> removed = new LinkedHashSet<>();
            names(Objects.requireNonNullElse(remove, "")).forEach(name -> {
                change.remove(name);
                removed.add(name);
            });
            return execute(
                    new Request(
                            profile,
                            expectedVersion,
                            change,
                            rollBackTo == null ? List.copyOf(removed) : List.of(),
                            Boolean.TRUE.equals(dryRun)),
                    security);
        });
    }

    /** @param removed the names that the change removes from the current version */
    private record Request(
            String profile, long expectedVersion, ConfigChange change, List<String> removed, boolean dryRun) {}

    private WebEndpointResponse<Object> execute(Request request, SecurityContext security) {
        // A read after the write could fail, and the response would then deny an applied change.
        ConfigSnapshot before = config.snapshot(hints.profilesWith(request.profile()));
        ConfigDocument current = before.document(request.profile());
        if (current.version() != request.expectedVersion()) {
            return conflict(current, security);
        }
        ConfigChange change = request.change();
        ConfigResult result = request.dryRun() ? config.dryRun(change) : config.write(change);
        if (!(result instanceof ConfigResult.Applied applied)) {
            return conflict(result.document(), security);
        }
        ConfigDocument next = applied.document();
        Set<String> keys = new HashSet<>(next.changedKeys(current));
        keys.addAll(change.assignedKeys());
        ChangeHints.Obstacles obstacles = hints.obstacles(before, next, keys, change.assignedKeys(), request.dryRun());
        boolean takesEffect = obstacles.isEmpty()
                && Collections.disjoint(keys, applied.overridden().keySet());
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("outcome", request.dryRun() ? "dry-run" : takesEffect ? "applied" : "stored");
        body.put("document", describer.describe(next, security));
        body.put("difference", describer.describeDifference(current, next, change.assignedKeys(), security));
        body.put("overridden", applied.overridden());
        body.put("restartRequired", obstacles.restartRequired());
        body.put("unbound", hints.unboundKeys(before, next));
        body.put(
                "warnings",
                Stream.concat(obstacles.refusals().stream(), hints.warnings(before, next, request.removed()).stream())
                        .toList());
        return new WebEndpointResponse<>(body);
    }

    private static Stream<String> names(String list) {
        return REMOVED_NAME
                .matcher(list)
                .results()
                .map(name -> name.group().trim())
                .filter(name -> !name.isEmpty());
    }

    private static Map<String, String> parseFile(@Nullable String name, String base64, @Nullable String charset) {
        if (name == null) {
            throw new IllegalArgumentException("fileBase64 needs a fileName");
        }
        byte[] content = convert(
                () -> Base64.getDecoder().decode(StringUtils.trimAllWhitespace(base64)),
                "fileBase64 is not valid Base64");
        return charset == null
                ? ConfigFiles.parse(name, content)
                : ConfigFiles.parse(
                        name,
                        content,
                        convert(() -> Charset.forName(charset), "charset '" + Text.quote(charset) + "' is unknown"));
    }

    private static <T> T convert(Supplier<T> conversion, String problem) {
        try {
            return conversion.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }

    private WebEndpointResponse<Object> conflict(ConfigDocument current, SecurityContext security) {
        return new WebEndpointResponse<>(
                Map.of("outcome", "conflict", "document", describer.describe(current, security)), CONFLICT);
    }

    public static WebEndpointResponse<Object> badRequest(String problem) {
        return failure(WebEndpointResponse.STATUS_BAD_REQUEST, "not-applied", new IllegalArgumentException(problem));
    }

    private static WebEndpointResponse<Object> respond(Supplier<WebEndpointResponse<Object>> operation) {
        try {
            return operation.get();
        } catch (IllegalArgumentException | RejectedException e) {
            return failure(WebEndpointResponse.STATUS_BAD_REQUEST, "not-applied", e);
        } catch (NotAppliedException e) {
            return failure(WebEndpointResponse.STATUS_SERVICE_UNAVAILABLE, "not-applied", e);
        } catch (OutcomeUnknownException e) {
            return failure(GATEWAY_TIMEOUT, "unknown", e);
        }
    }

    private static WebEndpointResponse<Object> failure(int status, String outcome, RuntimeException cause) {
        List<String> problems = cause instanceof InvalidConfigException invalid
                ? invalid.problems()
                : List.of(String.valueOf(cause.getMessage()));
        return new WebEndpointResponse<>(Map.of("outcome", outcome, "problems", problems), status);
    }
}
