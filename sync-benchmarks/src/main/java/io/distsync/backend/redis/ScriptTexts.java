package io.distsync.backend.redis;

import io.distsync.backend.Commit;
import io.distsync.backend.redis.Scripts.Kind;
import io.distsync.version.Version;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Gives the benchmarks the scripts of Redis mode and their encodings. This class shares the package of the backend to reach them. */
@NullMarked
public final class ScriptTexts {

    private ScriptTexts() {}

    public static String update(String channelPrefix) {
        return text(Kind.UPDATE, channelPrefix);
    }

    public static String commit(String channelPrefix) {
        return text(Kind.COMMIT, channelPrefix);
    }

    public static byte[][] updateArguments(Commit commit) {
        return new UpdateScript(commit).arguments();
    }

    public static byte[][] commitArguments(Commit commit) {
        return Arguments.commit(commit);
    }

    /** Returns the head after an applied commit. Only the general script includes it in its reply. */
    public static Version head(Commit commit, List<?> reply) {
        return reply.size() > 1 ? Replies.version(reply, 1) : Versions.predict(commit.known(), commit.request(), 0);
    }

    private static String text(Kind kind, String channelPrefix) {
        Scripts scripts = new Scripts("", channelPrefix, false, false, UnaryOperator.identity());
        return Objects.requireNonNull(
                        scripts.forIncarnation("benchmark", List.of()).get(kind))
                .text();
    }
}
