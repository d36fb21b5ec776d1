package io.distsync.boot.web;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.WriteListener;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A response of a servlet container with non-blocking output. */
final class ServletConnection implements Connection, AsyncListener, WriteListener {

    /*
     * Threads. `writing` makes the container wait for a write in progress when it reports the end, and `closed` prevents any later one.
     *
     * Tomcat reuses a response without any report if a write fails while it is still calling onWritePossible(), and the failure then hits
     * another request. A thread other than the request's therefore sets the listener, because Tomcat finishes that call before the thread returns.
     */

    private static final Logger log = LoggerFactory.getLogger(ServletConnection.class);

    private final OpenStreams.Stream stream;
    private final AsyncContext async;
    private final ServletOutput out;
    private final ResponseLock writing = new ResponseLock();
    private final AtomicBoolean closed = new AtomicBoolean();

    /** Becomes true after the filters of the request have returned, so that they can still add headers. */
    private volatile boolean writable;

    private volatile boolean listening;
    private boolean unflushed;

    ServletConnection(OpenStreams.Stream stream, AsyncContext async, ServletOutput out) {
        this.stream = stream;
        this.async = async;
        this.out = out;
    }

    void start() {
        async.setTimeout(0);
        async.addListener(this);
        async.start(this::listen);
        stream.start(this);
    }

    private void listen() {
        try {
            if (!closed.get() && !out.setWriteListener(this)) {
                writable = true;
            }
            listening = true;
            stream.wake();
        } catch (RuntimeException e) {
            log.debug("The response of a stream has ended before its first event", e);
            stream.end();
        }
    }

    @Override
    public boolean isReady() throws IOException {
        writing.lock();
        try {
            if (!listening || !writable || closed.get() || !out.container().isReady()) {
                return false;
            }
            if (unflushed) {
                unflushed = false;
                out.events().flush();
                return out.container().isReady();
            }
            return true;
        } finally {
            writing.unlock();
        }
    }

    /** The stream asks {@link #isReady()} after each write, which flushes as soon as the container allows it. */
    @Override
    public void write(byte[] piece) throws IOException {
        writing.lock();
        try {
            if (!closed.get()) {
                out.events().write(piece);
                unflushed = true;
            }
        } catch (IllegalStateException e) {
            if (out.isFiltered() && !closed.get()) {
                stream.report(new IllegalStateException(
                        "A filter does not support non-blocking output. Exclude the stream from it", e));
            }
            throw e;
        } finally {
            writing.unlock();
        }
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            writing.awaitWrite();
            complete();
        }
    }

    private void complete() {
        try {
            async.complete();
        } catch (IllegalStateException e) {
            log.debug("The container has already ended the response of a stream", e);
        }
    }

    @Override
    public void onWritePossible() {
        writable = true;
        stream.wake();
    }

    @Override
    public void onError(Throwable error) {
        stream.end();
    }

    /** Tomcat dispatches to the error page unless this very callback completes the response. */
    @Override
    public void onError(AsyncEvent event) {
        closed.set(true);
        writing.awaitWrite();
        complete();
        stream.end();
    }

    @Override
    public void onTimeout(AsyncEvent event) {
        stream.end();
    }

    @Override
    public void onComplete(AsyncEvent event) {
        closed.set(true);
        writing.awaitWrite();
        stream.end();
    }

    @Override
    public void onStartAsync(AsyncEvent event) {}
}
