package io.distsync.boot.web;

import java.io.IOException;

/** The response to one browser, as a web server offers it. No method waits for the browser. */
interface Connection {

    /** Returns whether the connection can take more bytes. Otherwise, it wakes its stream when it can. */
    boolean isReady() throws IOException;

    /** Sends the bytes without delay. Requires {@link #isReady()}. */
    void write(byte[] piece) throws IOException;

    /** Ends the response, unless it has ended. Any thread may call this method. */
    void close();
}
