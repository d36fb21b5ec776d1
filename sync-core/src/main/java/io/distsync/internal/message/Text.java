package io.distsync.internal.message;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Formats values for exception messages and log lines. */
public final class Text {

    private static final int LONGEST_QUOTE = 60;
    private static final int ZERO_WIDTH_NON_JOINER = 0x200c;
    private static final int ZERO_WIDTH_JOINER = 0x200d;

    private Text() {}

    /**
     * Escapes line breaks and other control characters, for example as {@code \n}, so that user input cannot forge a
     * log line. Letters of all languages are unchanged.
     */
    public static String printable(String text) {
        if (text.codePoints().noneMatch(Text::isControl)) {
            return text;
        }
        StringBuilder printable = new StringBuilder(text.length() + 16);
        text.codePoints().forEach(each -> {
            if (isControl(each)) {
                escape(each, printable);
            } else {
                printable.appendCodePoint(each);
            }
        });
        return printable.toString();
    }

    /** Includes text direction overrides and unpaired surrogates. */
    private static boolean isControl(int codePoint) {
        return switch (Character.getType(codePoint)) {
            case Character.CONTROL, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE ->
                true;
            case Character.FORMAT -> codePoint != ZERO_WIDTH_JOINER && codePoint != ZERO_WIDTH_NON_JOINER;
            default -> false;
        };
    }

    private static void escape(int codePoint, StringBuilder to) {
        switch (codePoint) {
            case '\n' -> to.append("\\n");
            case '\r' -> to.append("\\r");
            case '\t' -> to.append("\\t");
            default -> {
                for (char unit : Character.toChars(codePoint)) {
                    to.append(String.format("\\u%04x", (int) unit));
                }
            }
        }
    }

    /** Truncates a long text and {@linkplain #printable escapes} it. */
    public static String quote(String text) {
        if (text.length() <= LONGEST_QUOTE) {
            return printable(text);
        }
        boolean halvesPair = Character.isHighSurrogate(text.charAt(LONGEST_QUOTE - 1));
        return printable(text.substring(0, halvesPair ? LONGEST_QUOTE - 1 : LONGEST_QUOTE)) + "...";
    }

    /** Formats a duration without rounding: {@code 250 ms}, {@code 1.5 s}, {@code 2 min 30 s}, {@code 365 d}. */
    public static String of(Duration duration) {
        BigDecimal allSeconds =
                BigDecimal.valueOf(duration.getSeconds()).add(BigDecimal.valueOf(duration.getNano(), 9));
        if (!duration.isZero() && allSeconds.abs().compareTo(BigDecimal.ONE) < 0) {
            return decimal(allSeconds.movePointRight(3)) + " ms";
        }
        if (allSeconds.signum() <= 0) {
            return decimal(allSeconds) + " s";
        }
        List<String> parts = new ArrayList<>();
        add(parts, duration.toDaysPart(), "d");
        add(parts, duration.toHoursPart(), "h");
        add(parts, duration.toMinutesPart(), "min");
        BigDecimal seconds = allSeconds.remainder(BigDecimal.valueOf(60));
        if (seconds.signum() > 0) {
            parts.add(decimal(seconds) + " s");
        }
        return String.join(" ", parts);
    }

    private static void add(List<String> parts, long count, String unit) {
        if (count > 0) {
            parts.add(count + " " + unit);
        }
    }

    private static String decimal(BigDecimal number) {
        return number.stripTrailingZeros().toPlainString();
    }
}
