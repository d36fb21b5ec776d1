package io.distsync.internal.backend;

import io.distsync.backend.Selection;
import io.distsync.version.Limits;
import java.util.Objects;

/** Checks the selections of an application. */
public final class Selections {

    private Selections() {}

    /** Returns the selection, or throws {@link IllegalArgumentException} if a key, the prefix or the start exceeds the length of a key. */
    public static Selection checkKeys(Selection selection) {
        if (Objects.requireNonNull(selection, "selection") instanceof Selection.Range range) {
            Limits.checkKey(range.prefix());
            Limits.checkKey(Objects.requireNonNullElse(range.after(), ""));
        } else {
            ((Selection.Keys) selection).keys().forEach(Limits::checkKey);
        }
        return selection;
    }
}
