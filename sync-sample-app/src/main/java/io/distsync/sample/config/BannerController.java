package io.distsync.sample.config;

import io.distsync.boot.LiveProperties;
import io.distsync.config.ConfigChange;
import io.distsync.config.ConfigDocument;
import io.distsync.config.ConfigResult;
import io.distsync.config.ConfigSnapshot;
import io.distsync.config.LiveConfig;
import io.distsync.config.SyncConfig;
import io.distsync.sample.InvalidInputException;
import io.distsync.sample.SampleProperties;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP API for the banner. Reading needs no store, so the page shows the last valid banner during an outage. */
@RestController
@RequestMapping("/api/config")
final class BannerController {

    /** The reason of a rollback names the restored version, so that the next rollback on any node continues there. */
    private static final String ROLLBACK = "Rollback to version ";

    private static final Pattern ROLLBACK_REASON = Pattern.compile(ROLLBACK + "(\\d{1,18})");

    private final LiveProperties<BannerProperties> banner;
    private final SyncConfig config;
    private final LiveConfig<ConfigDocument> stored;
    private final String node;

    BannerController(LiveProperties<BannerProperties> banner, SyncConfig config, SampleProperties sample) {
        this.banner = banner;
        this.config = config;
        this.stored = config.watch(
                ConfigSnapshot.empty(List.of()), snapshot -> snapshot.document(ConfigDocument.DEFAULT_PROFILE));
        this.node = sample.node();
    }

    @GetMapping
    BannerView view() {
        ConfigDocument document = stored.get();
        return new BannerView(banner.get(), document.version(), origin(document), document.author());
    }

    @PutMapping
    Written change(@RequestBody BannerRequest request) {
        return write(
                request.version(),
                change -> change.set("banner.text", literal("text", request.text()))
                        .set("banner.discount", literal("discount", request.discount())));
    }

    /** Undoes the latest change that is not undone yet. Each rollback stores a new version. */
    @PostMapping("/rollback")
    Written rollBack(@RequestParam long version) {
        return write(version, change -> {
            long undone = origin(version);
            if (undone == 0) {
                throw new ResponseStatusException(HttpStatus.CONFLICT, "There is no earlier banner.");
            }
            long restored = origin(undone - 1);
            return change.rollBackTo(restored).reason(ROLLBACK + restored);
        });
    }

    /** A version that is not stored counts as its own origin. The write then reports the problem. */
    private long origin(long version) {
        return config.read(ConfigDocument.DEFAULT_PROFILE, version)
                .map(BannerController::origin)
                .orElse(version);
    }

    /** Returns the version that a rollback has copied, or the version of any other document. */
    private static long origin(ConfigDocument document) {
        Matcher rollback = ROLLBACK_REASON.matcher(document.reason());
        return rollback.matches() ? Long.parseLong(rollback.group(1)) : document.version();
    }

    private Written write(long version, UnaryOperator<ConfigChange> edit) {
        try {
            ConfigResult result = config.write(edit.apply(
                    ConfigChange.of(ConfigDocument.DEFAULT_PROFILE, version).author(node)));
            if (!result.isApplied()) {
                throw new ResponseStatusException(
                        HttpStatus.CONFLICT,
                        "The banner has changed to version " + result.document().version()
                                + ". Check it, then try again.");
            }
            return new Written(result.document().version());
        } catch (IllegalArgumentException e) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, e.getMessage(), e);
        }
    }

    /** With a placeholder, a visitor could display any property of the node. */
    private static String literal(String field, @Nullable String text) {
        if (text == null || text.contains("${")) {
            throw new InvalidInputException(field, "'" + field + "' must be present and must not contain '${'.");
        }
        return text;
    }

    record BannerView(BannerProperties banner, long version, long origin, String author) {}

    /** The discount is text, so that the page can show how the binder rejects a value. */
    record BannerRequest(
            long version, @Nullable String text, @Nullable String discount) {}

    record Written(long version) {}
}
