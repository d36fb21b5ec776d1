package io.distsync.boot.internal;

import io.distsync.internal.log.LogEvent;
import java.util.List;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.BoundConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.core.env.Environment;

/** Warns of valid settings that look like mistakes. */
public final class SuspectSettings {

    private static final Logger log = LoggerFactory.getLogger(SuspectSettings.class);

    private static final List<String> NAMES = List.of(
            "spring.application.name",
            "sync.prefix",
            "sync.jobs.namespace",
            "sync.jdbc.schema",
            "sync.raft.cluster",
            "sync.raft.name",
            "sync.restore.application",
            "sync.registry.service",
            "sync.registry.id",
            "sync.registry.pool",
            "sync.registry.zone");

    /** The durations that usually last seconds or longer. */
    private static final Pattern LONG_DURATIONS =
            Pattern.compile("sync\\..*(time-to-live|lease|max-stale|stale-if-error|max-age|kafka\\.retention"
                    + "|-after|grace|lease-wait|(start|stop|stall|shutdown|readiness|import|idle|restore)[-.]timeout)");

    private static final Pattern SHORT_DURATIONS = Pattern.compile(
            "sync\\..*(timeout|heartbeat|wait|interval|-time|delay|skew|sweep|refresh-jitter|keep-alive)");

    /** The maps whose keys the application chooses. */
    private static final Pattern FOREIGN =
            Pattern.compile("sync\\.(kafka\\.properties|registry\\.metadata|config\\.max-versions).*");

    private SuspectSettings() {}

    /** Checks the names, and the durations that Spring Boot has bound. */
    public static void checkBound(ApplicationContext context) {
        Environment environment = context.getEnvironment();
        Binder binder = Binder.get(environment);
        NAMES.forEach(name -> binder.bind(name, String.class).ifBound(value -> checkName(name, value)));
        context.getBean(BoundConfigurationProperties.class).getAll().forEach((key, property) -> {
            String name = key.toString();

            boolean isLong = LONG_DURATIONS.matcher(name).matches();
            if ((isLong || SHORT_DURATIONS.matcher(name).matches())
                    && !FOREIGN.matcher(name).matches()) {
                checkDuration(
                        name,
                        environment.resolvePlaceholders(property.getValue().toString()),
                        isLong);
            }
        });
    }

    /** A properties file keeps the spaces at the end of a line. */
    public static void checkName(String setting, String name) {
        if (!name.equals(name.strip())) {
            report(
                    setting,
                    "'" + name + "' begins or ends with white space, so it is another name than '" + name.strip()
                            + "'. Remove the space");
        }
    }

    /**
     * Checks a duration that has no unit.
     *
     * @param isLong whether the duration usually lasts seconds or longer
     */
    public static void checkDuration(String setting, String text, boolean isLong) {
        long number = text.matches("\\d{1,9}") ? Long.parseLong(text) : 0;
        boolean isMinutesInSeconds = number % 60 == 0 && number % 500 != 0; // as 3600 is, unlike 60000
        if (number > 0 && (isLong ? number < 1_000 || isMinutesInSeconds : number < 100)) {
            report(setting, "%1$s has no unit, so it counts milliseconds. Write %1$ss or %1$sms".formatted(text));
        }
    }

    /** Logs a problem, which states the effect and the remedy. */
    public static void report(String setting, String problem) {
        LogEvent.SETTING_SUSPECT.on(log).log("{} is probably not what you mean: {}", setting, problem);
    }
}
