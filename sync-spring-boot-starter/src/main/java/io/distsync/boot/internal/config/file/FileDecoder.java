package io.distsync.boot.internal.config.file;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Converts the bytes of a file to text with {@code \n} as the line separator. It never guesses a code page. */
public final class FileDecoder {

    /** UTF-32LE precedes UTF-16LE, whose byte-order mark is a prefix of its own. */
    private static final List<Charset> UNICODE = Stream.of("UTF-32BE", "UTF-32LE", "UTF-16BE", "UTF-16LE", "UTF-8")
            .map(Charset::forName)
            .toList();

    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t\\f]]");

    /** Artifacts of text that was copied from a web page. */
    private static final Pattern PASTED = Pattern.compile("(?m)^(```| *+([\\w.-]++ *+[:=] *+)?\\xA0)");

    private FileDecoder() {}

    public static String decode(byte[] content, Charset fallback, FileEntries entries) {
        Charset charset =
                UNICODE.stream().filter(it -> beginsIn(it, content)).findFirst().orElse(fallback);
        CharsetDecoder decoder = charset.newDecoder();
        CharBuffer chars = CharBuffer.allocate((int) (content.length * decoder.maxCharsPerByte()) + 1);
        CoderResult result = decoder.decode(ByteBuffer.wrap(content), chars, true);
        String text = chars.flip()
                .toString()
                .replaceAll("\r{1,2}\n|\r", "\n")
                .replaceAll("(?m)^\uFEFF+", "") // Concatenated files have several byte-order marks.
                .replaceFirst("\\x1A$", ""); // The copy command of Windows appends Ctrl-Z.
        if (result.isError()) {
            throw entries.problem(
                    lineAt(text, text.length()),
                    "the text is not valid " + charset
                            + "; save it as UTF-8, or specify its charset, such as windows-1252");
        }
        Matcher control = CONTROL.matcher(text);
        if (control.find()) {
            throw entries.problem(
                    lineAt(text, control.start()), "the line has a control character; save the file as UTF-8 text");
        }
        Matcher pasted = PASTED.matcher(text);
        if (pasted.find()) {
            throw entries.problem(
                    lineAt(text, pasted.start()),
                    "the line has a Markdown fence, or a no-break space around its key; remove it");
        }
        return text;
    }

    /** Detects a byte-order mark or, as section 5.2 of the YAML specification does, a wide ASCII character. */
    private static boolean beginsIn(Charset charset, byte[] content) {
        String start = charset.decode(ByteBuffer.wrap(content, 0, Math.min(content.length, 8)))
                .toString();
        return start.startsWith("\uFEFF")
                || (!charset.equals(StandardCharsets.UTF_8)
                        && !start.isEmpty()
                        && start.charAt(0) > 0
                        && start.charAt(0) < 128);
    }

    private static int lineAt(String text, int index) {
        return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
    }
}
