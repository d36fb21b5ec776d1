package io.distsync.boot.autoconfigure.config;

import io.distsync.boot.ConfigFiles;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigResult;
import io.distsync.config.InvalidConfigException;
import io.distsync.config.SyncConfig;
import io.distsync.error.NotAppliedException;
import io.distsync.error.OutcomeUnknownException;
import io.distsync.error.RejectedException;
import io.distsync.log.Text;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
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
 * <p>Actuator accepts only flat JSON, so a request carries its properties as the text of a file.
 */
@WebEndpoint(id = "syncconfig", defaultAccess = Access.READ_ONLY)
final class SyncConfigEndpoint {

    private static final int CONFLICT = 409;
    private static final int GATEWAY_TIMEOUT = 504;

    private final SyncConfig config;
    private final ConfigSection section;
    private final DocumentDescriber describer;

    SyncConfigEndpoint(SyncConfig config, ConfigSection section, DocumentDescriber describer) {
        this.config = config;
        this.section = section;
        this.describer = describer;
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
    WebEndpointResponse<Object> write(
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
            @Nullable Boolean force) {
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
                    .setAll(
                            set == null
                                    ? Map.of()
                                    : ConfigFiles.parse("set.properties", set.getBytes(StandardCharsets.UTF_8)))
                    .author(user != null ? user.getName() : Objects.requireNonNullElse(author, ""))
                    .reason(Objects.requireNonNullElse(reason, ""));
            Stream.of(StringUtils.tokenizeToStringArray(remove, ",\n")).forEach(change::remove);
            return describe(config.write(Boolean.TRUE.equals(force) ? change.force() : change), security);
        });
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

    private WebEndpointResponse<Object> describe(ConfigResult result, SecurityContext security) {
        Map<String, Object> document = describer.describe(result.document(), security);
        return result instanceof ConfigResult.Applied applied
                ? new WebEndpointResponse<>(
                        Map.of("outcome", "applied", "document", document, "overridden", applied.overridden()))
                : new WebEndpointResponse<>(Map.of("outcome", "conflict", "document", document), CONFLICT);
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
