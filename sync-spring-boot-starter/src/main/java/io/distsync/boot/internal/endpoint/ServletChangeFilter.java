package io.distsync.boot.internal.endpoint;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletRequestWrapper;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Passes write requests through a {@link ChangeRequestBody}. It has the lowest precedence, so it follows security filters. */
public final class ServletChangeFilter implements Filter {

    private final ChangeRequests requests;

    /** Creates the filter for the write requests of one endpoint. */
    public ServletChangeFilter(ChangeRequests requests) {
        this.requests = requests;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!(request instanceof HttpServletRequest http && isWrite(http))) {
            chain.doFilter(request, response);
            return;
        }
        byte[] body;
        try {
            body = read(request.getInputStream()).flatten();
        } catch (IllegalArgumentException e) {
            ((HttpServletResponse) response).setStatus(HttpServletResponse.SC_BAD_REQUEST);
            response.setContentType("application/json");
            response.getOutputStream().write(ChangeRequestBody.rejection(e));
            return;
        }
        chain.doFilter(new FlatRequest(http, body), response);
    }

    /** Actuator's paths are relative to the mapping of the servlet, unless that is the default servlet. */
    private boolean isWrite(HttpServletRequest request) {
        return request.getMethod().equals("POST")
                && requests.paths().test(Objects.requireNonNullElse(request.getPathInfo(), request.getServletPath()));
    }

    private ChangeRequestBody read(InputStream input) throws IOException {
        ChangeRequestBody body = new ChangeRequestBody(requests.structures());
        byte[] part = new byte[8_192];
        int length = input.read(part);
        while (length >= 0 && body.add(part, length)) {
            length = input.read(part);
        }
        return body;
    }

    private static final class FlatRequest extends HttpServletRequestWrapper {

        private final int length;
        private final ServletInputStream body;

        FlatRequest(HttpServletRequest request, byte[] body) {
            super(request);
            this.length = body.length;
            this.body = new BodyStream(new ByteArrayInputStream(body));
        }

        @Override
        public ServletInputStream getInputStream() {
            return body;
        }

        @Override
        public int getContentLength() {
            return length;
        }

        @Override
        public long getContentLengthLong() {
            return length;
        }
    }

    private static final class BodyStream extends ServletInputStream {

        private final ByteArrayInputStream bytes;

        BodyStream(ByteArrayInputStream bytes) {
            this.bytes = bytes;
        }

        @Override
        public int read() {
            return bytes.read();
        }

        @Override
        public int read(byte[] target, int offset, int length) {
            return bytes.read(target, offset, length);
        }

        @Override
        public boolean isFinished() {
            return bytes.available() == 0;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void setReadListener(ReadListener listener) {
            throw new IllegalStateException("the request is not asynchronous");
        }
    }
}
