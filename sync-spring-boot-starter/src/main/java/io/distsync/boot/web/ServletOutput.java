package io.distsync.boot.web;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.ServletResponseWrapper;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.springframework.web.util.ContentCachingResponseWrapper;

/**
 * The way of the events through the response wrappers of the filters. It skips
 * no wrapper, because that may mask or encrypt the body.
 *
 * @param events the stream that takes the events
 * @param container the stream of the container, which knows whether a write would block
 * @param isFiltered whether an unknown wrapper takes the events
 */
record ServletOutput(ServletOutputStream events, ServletOutputStream container, boolean isFiltered) {

    /**
     * Commits the response if an unknown wrapper takes the body.
     *
     * @throws IllegalStateException if a wrapper holds the body back
     */
    static ServletOutput of(ServletResponse response) throws IOException {
        List<Class<?>> unknown = new ArrayList<>();
        ServletResponse layer = response;
        while (layer instanceof ServletResponseWrapper wrapper) {
            layer = wrapper.getResponse();
            Class<?> stream = wrapper.getOutputStream().getClass();
            boolean mayHoldBack = !stream.getName().startsWith("org.springframework.")
                    || stream.getName().startsWith(ContentCachingResponseWrapper.class.getName());
            if (mayHoldBack && stream != layer.getOutputStream().getClass()) {
                unknown.add(wrapper.getClass());
            }
        }
        ServletOutputStream events = response.getOutputStream();
        if (!unknown.isEmpty()) {
            events.write(new byte[] {'\n'});
            events.flush();
            if (!layer.isCommitted()) {
                throw OpenStreams.heldBack(unknown);
            }
        }
        return new ServletOutput(events, layer.getOutputStream(), !unknown.isEmpty());
    }

    /** Returns {@code false} if the output stays blocking, as that of MockMvc does. */
    boolean setWriteListener(WriteListener listener) {
        try {
            events.setWriteListener(listener);
            container.setWriteListener(listener);
        } catch (UnsupportedOperationException blocking) {
            return false;
        } catch (IllegalStateException alreadySet) {
            // The wrappers have passed the listener on, which not all of them do.
        }
        return true;
    }
}
