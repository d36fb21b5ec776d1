package io.distsync.boot.internal.endpoint;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.springframework.util.StringUtils;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Extracts the topic name from a request. Spring Boot drops empty path segments, which would turn {@code a//b} into
 * {@code a/b}, so this class reads the original path. Only Spring MVC exposes that path. On other web stacks, the
 * segments are joined.
 */
final class RequestedTopic {

    private static final String MVC = "org.springframework.web.servlet.HandlerMapping.";
    private static final String PATH = MVC + "pathWithinHandlerMapping";
    private static final String PATTERN = MVC + "bestMatchingPattern";

    private RequestedTopic() {}

    static String name(String... segments) {
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        if (request != null) {
            // From Spring Boot 4.2 on, the query parameter no longer overrides the segments.
            if (request instanceof ServletRequestAttributes servlet) {
                String parameter = servlet.getRequest().getParameter("name");
                if (parameter != null) {
                    return parameter;
                }
            }
            String rawName = remainder(attribute(request, PATH), attribute(request, PATTERN));
            if (Arrays.equals(StringUtils.tokenizeToStringArray(rawName, "/", false, true), segments)) {
                return rawName;
            }
        }
        return String.join("/", segments);
    }

    /** Returns the part of the path that matches the wildcard in a pattern such as {@code /actuator/sync/**}. */
    private static String remainder(String path, String pattern) {
        String prefix = pattern.substring(0, Math.max(0, pattern.indexOf("**")));
        return path.startsWith(prefix)
                ? StringUtils.uriDecode(path.substring(prefix.length()), StandardCharsets.UTF_8)
                : "";
    }

    private static String attribute(RequestAttributes request, String name) {
        Object value = request.getAttribute(name, RequestAttributes.SCOPE_REQUEST);
        return value == null ? "" : value.toString();
    }
}
