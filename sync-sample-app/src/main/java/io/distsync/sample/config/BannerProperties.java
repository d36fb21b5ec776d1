package io.distsync.sample.config;

import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** The banner of the live page. The constructor validates each change before any node uses it. */
@ConfigurationProperties("banner")
record BannerProperties(
        @DefaultValue("Welcome") String text,
        @DefaultValue("0") int discount) {

    private static final int MAX_TEXT_LENGTH = 60;
    private static final int MAX_DISCOUNT = 90;

    BannerProperties {
        if (text.isBlank() || text.length() > MAX_TEXT_LENGTH) {
            throw new IllegalArgumentException("text must have 1 to " + MAX_TEXT_LENGTH + " characters");
        }
        if (discount < 0 || discount > MAX_DISCOUNT) {
            throw new IllegalArgumentException("discount must be from 0 to " + MAX_DISCOUNT);
        }
    }
}
