package io.distsync.boot.internal.restore;

import io.distsync.boot.autoconfigure.SyncConfigurationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.util.ClassUtils;

/**
 * Fails the start for an argument whose value Spring Boot would drop. With {@code --sync.restore.file x.backup} or {@code
 * --sync.prefix shop}, the application would otherwise start on an empty store. An export without its module would start it too.
 */
final class ArgumentCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {

    private static final Pattern ARGUMENT = Pattern.compile("(--|-D|-|)(sync\\.[\\w.-]+)(.*)");
    private static final String RAFT_EXPORT = "sync.raft.export-file";

    /** Runs before {@link VerifyCommand}. */
    @Override
    public int getOrder() {
        return LoggingApplicationListener.DEFAULT_ORDER - 3;
    }

    @Override
    public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
        String[] arguments = event.getArgs();
        for (int i = 0; i < arguments.length; i++) {
            Matcher argument = ARGUMENT.matcher(arguments[i]);
            boolean wordFollows = i + 1 < arguments.length && !arguments[i + 1].startsWith("-");
            if (argument.matches() && losesItsValue(argument, wordFollows)) {
                throw new SyncConfigurationException(
                        "The command line names " + argument.group(2)
                                + ", but Spring Boot reads no value from this form",
                        "Write --" + argument.group(2) + "=VALUE, with two hyphens and without spaces.");
            }
        }
        if (event.getEnvironment().containsProperty(RAFT_EXPORT)
                && !ClassUtils.isPresent(
                        "io.distsync.backend.raft.RaftSyncBackend",
                        event.getSpringApplication().getClassLoader())) {
            throw new SyncConfigurationException(
                    RAFT_EXPORT + " is set, but the application has no Raft mode",
                    "Add the dependency io.distsync:sync-raft.");
        }
    }

    /** An empty value is valid, because a script may pass an optional variable. */
    private static boolean losesItsValue(Matcher argument, boolean wordFollows) {
        boolean restores = argument.group(2).startsWith("sync.restore.");
        String rest = argument.group(3);
        return argument.group(1).equals("--")
                ? rest.isEmpty() || rest.startsWith(" ") || (restores && rest.equals("=") && wordFollows)
                : restores;
    }
}
