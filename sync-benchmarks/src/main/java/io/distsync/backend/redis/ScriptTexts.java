package io.distsync.backend.redis;

import io.distsync.backend.redis.Scripts.Kind;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;

/** Gives the benchmarks the scripts of Redis mode. This class shares the package of the backend to reach them. */
@NullMarked
public final class ScriptTexts {

    private ScriptTexts() {}

    public static String put(String channelPrefix) {
        return text(Kind.PUT, channelPrefix);
    }

    public static String commit(String channelPrefix) {
        return text(Kind.COMMIT, channelPrefix);
    }

    private static String text(Kind kind, String channelPrefix) {
        Scripts scripts = new Scripts("", channelPrefix, false, false, UnaryOperator.identity());
        return Objects.requireNonNull(
                        scripts.forIncarnation("benchmark", List.of()).get(kind))
                .text();
    }
}
