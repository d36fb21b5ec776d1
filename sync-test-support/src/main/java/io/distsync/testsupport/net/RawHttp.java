package io.distsync.testsupport.net;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sends an HTTP request exactly as written, because HTTP clients normalize or reject malformed input.
 *
 * <p>A server rejects an oversized request after its first bytes and closes the connection. The unread bytes then cause a
 * reset, which can fail the client's write or read although the response has arrived. This class therefore judges an
 * exchange only by whether the response is complete.
 */
public final class RawHttp {

    /** Keeps an oversized request from fitting into the buffers, so that the reset does not depend on timing. */
    private static final int SEND_BUFFER_BYTES = 8_192;

    private static final int TIMEOUT_MILLIS = 30_000;
    private static final String END_OF_HEAD = "\r\n\r\n";
    private static final Pattern LENGTH = Pattern.compile("(?im)^Content-Length: *(\\d+)");
    private static final Pattern CHUNKED = Pattern.compile("(?im)^Transfer-Encoding: *chunked");

    private RawHttp() {}

    /**
     * Returns the response of a server on loopback, with its head. Each character of both texts stands for one byte.
     *
     * @param request a request with the header {@code Connection: close}, and a method other than {@code HEAD}
     * @throws IOException if the response is missing or truncated
     */
    public static String exchange(int port, String request) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setSendBufferSize(SEND_BUFFER_BYTES);
            ByteArrayOutputStream received = new ByteArrayOutputStream();
            IOException incomplete = new EOFException("the server closed the connection without a complete response");
            try {
                socket.getOutputStream().write(request.getBytes(ISO_8859_1));
            } catch (SocketException reset) {
                incomplete.addSuppressed(reset);
            }
            try {
                socket.getInputStream().transferTo(received);
            } catch (SocketException reset) {
                incomplete.addSuppressed(reset);
            }
            String response = received.toString(ISO_8859_1);
            if (!isComplete(response, incomplete.getSuppressed().length == 0)) {
                throw incomplete;
            }
            return response;
        }
    }

    private static boolean isComplete(String response, boolean closedInOrder) {
        int headLength = response.indexOf(END_OF_HEAD);
        if (headLength < 0) {
            return false;
        }
        String head = response.substring(0, headLength);
        Matcher length = LENGTH.matcher(head);
        if (length.find()) {
            return response.length() >= headLength + END_OF_HEAD.length() + Integer.parseInt(length.group(1));
        }
        return CHUNKED.matcher(head).find() ? response.endsWith("\r\n0" + END_OF_HEAD) : closedInOrder;
    }
}
