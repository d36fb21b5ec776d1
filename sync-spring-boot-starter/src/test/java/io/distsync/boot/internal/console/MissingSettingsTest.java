package io.distsync.boot.internal.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.mock.env.MockEnvironment;

class MissingSettingsTest {

    private final MockEnvironment environment =
            new MockEnvironment().withProperty("management.endpoints.web.exposure.include", "*");

    @BeforeEach
    void convertAsAnApplicationDoes() {
        environment.setConversionService(new ApplicationConversionService());
    }

    /** Each row adds its settings to an application that exposes all endpoints. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            syncbackup | changes | endpoints.access.default=unrestricted  | syncbackup.access=unrestricted
            syncbackup | changes | endpoint.syncbackup.access=UNRESTRICTED endpoints.web.exposure.include=health | exposure.include
            syncadmin  | changes | endpoint.syncadmin.access=unrestricted endpoints.access.max-permitted=read-only | max-permitted=unrestricted
            syncadmin  | reading | endpoints.access.default=none          | syncadmin.access=read-only
            syncadmin  | reading | endpoint.syncadmin.enabled=false       | Replace `management.endpoint.syncadmin.enabled` with
            syncconfig | changes | endpoint.syncconfig.enabled=true       | Replace `management.endpoint.syncconfig.enabled` with
            syncconfig | reading | endpoints.web.exposure.exclude=syncconfig | exposure.exclude
            syncconfig | values  | endpoint.syncadmin.show-values=always  | syncconfig.show-values=when-authorized
            syncadmin  | values  | endpoint.syncadmin.show-values=when-authorized | signed in
            """)
    void onlyTheMissingSettingIsNamed(String id, String feature, String settings, String step) {
        Pattern.compile("(\\S+)=(\\S+)")
                .matcher(settings)
                .results()
                .forEach(setting -> environment.setProperty("management." + setting.group(1), setting.group(2)));

        assertThat(steps(new MissingSettings(environment, true), id, feature))
                .singleElement()
                .asString()
                .contains(step);
    }

    @Test
    void importIsNamedOnlyIfItIsMissing() {
        assertThat(steps(new MissingSettings(environment, true), "syncconfig", "reading"))
                .isEmpty();
        assertThat(steps(new MissingSettings(environment, false), "syncconfig", "reading"))
                .containsExactly("Add sync: to `spring.config.import`.");
    }

    private static List<String> steps(MissingSettings missing, String id, String feature) {
        return Objects.requireNonNull(missing.of(id, SecurityContext.NONE).get(feature));
    }
}
