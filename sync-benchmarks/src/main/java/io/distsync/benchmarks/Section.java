package io.distsync.benchmarks;

/** A generated section of a Markdown document, delimited by two marker lines. */
final class Section {

    private final String begin;
    private final String end;

    Section(String name) {
        this.begin = "<!-- " + name + ":begin -->";
        this.end = "<!-- " + name + ":end -->";
    }

    /** Returns a document that contains only this section. */
    String alone(String content) {
        return begin + "\n" + content.strip() + "\n" + end + "\n";
    }

    /** Returns the document with the text between the markers replaced. */
    String replacedIn(String document, String content) {
        int from = only(document, begin);
        int to = only(document, end);
        if (to < from) {
            throw new IllegalArgumentException(end + " must not precede " + begin);
        }
        return document.substring(0, from) + alone(content).strip() + document.substring(to + end.length());
    }

    private static int only(String document, String mark) {
        int found = document.indexOf(mark);
        if (found < 0 || document.indexOf(mark, found + 1) >= 0) {
            throw new IllegalArgumentException("The document must contain " + mark + " once");
        }
        return found;
    }
}
