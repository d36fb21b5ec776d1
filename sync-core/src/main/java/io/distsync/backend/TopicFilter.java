package io.distsync.backend;

import static java.util.Objects.requireNonNull;

/**
 * Selects topics by name. Both parts are literal, case-sensitive text, and may be empty.
 *
 * @param prefix the start of the name
 * @param contains text that the name contains behind the prefix
 */
public record TopicFilter(String prefix, String contains) {

    /** Selects every topic. */
    public static final TopicFilter ALL = new TopicFilter("", "");

    public TopicFilter {
        requireNonNull(prefix, "prefix");
        requireNonNull(contains, "contains");
    }

    /** Selects the topics whose names have this prefix. */
    public static TopicFilter prefix(String prefix) {
        return new TopicFilter(prefix, "");
    }

    /** Returns whether this filter selects the topic. */
    public boolean matches(String topic) {
        return topic.startsWith(prefix) && topic.indexOf(contains, prefix.length()) >= 0;
    }
}
