package io.distsync.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.util.function.LongPredicate;
import org.springframework.core.PriorityOrdered;

/** Drops bytes of a backup, and still ends the response properly, as a proxy may do. */
final class CuttingProxy implements Filter, PriorityOrdered {

    volatile LongPredicate passes = offset -> true;

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        ServletOutputStream cut = new ServletOutputStream() {
            private long offset;

            @Override
            public void write(int value) throws IOException {
                if (passes.test(offset++)) {
                    response.getOutputStream().write(value);
                }
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void setWriteListener(WriteListener listener) {}
        };
        boolean isBackup = request instanceof HttpServletRequest http
                && http.getMethod().equals("POST")
                && http.getRequestURI().endsWith("/syncbackup");
        chain.doFilter(
                request,
                !isBackup
                        ? response
                        : new HttpServletResponseWrapper((HttpServletResponse) response) {
                            @Override
                            public ServletOutputStream getOutputStream() {
                                return cut;
                            }
                        });
    }
}
