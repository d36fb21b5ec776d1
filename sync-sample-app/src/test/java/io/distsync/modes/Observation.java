package io.distsync.modes;

import java.util.List;

/**
 * One line that an {@link UpgradeNode} prints for the test.
 *
 * @param subject the part of the {@link UpgradeLoad}
 * @param nanos a value of {@link System#nanoTime()}. The processes of one machine share that clock on Linux and macOS
 */
record Observation(Kind kind, String subject, long nanos, long number, String text) {

    private static final String PREFIX = "> ";

    enum Kind {
        /** The node is up. The text is the location of one of its library classes. */
        UP,
        /** The write with the id in the text has received this number. */
        ACKNOWLEDGED,
        /** The write with the id in the text was reported as not applied. */
        NOT_APPLIED,
        /** The write with the id in the text may have been applied. */
        UNKNOWN,
        /** A listener, a handler or a projection has received a write, or the job a due time. */
        RECEIVED,
        /** The token in the text was valid for this number of nanoseconds. */
        HELD,
        /** This number of entries of the stored map contain the write with the id in the text. */
        STORED,
        /** The node has completed the command in the text. */
        COMPLETED,
        PROBLEM;

        void report(String subject, long number, Object text) {
            new Observation(this, subject, System.nanoTime(), number, text.toString()).print();
        }
    }

    void print() {
        System.out.println(PREFIX + kind + " " + subject + " " + nanos + " " + number + " " + text);
    }

    /** Returns the observations among complete lines of output. */
    static List<Observation> parse(String output) {
        return output.lines()
                .filter(line -> line.startsWith(PREFIX))
                .map(line -> line.substring(PREFIX.length()).split(" ", 5))
                .map(words -> new Observation(
                        Kind.valueOf(words[0]), words[1], Long.parseLong(words[2]), Long.parseLong(words[3]), words[4]))
                .toList();
    }
}
