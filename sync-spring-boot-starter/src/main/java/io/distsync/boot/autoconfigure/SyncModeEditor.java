package io.distsync.boot.autoconfigure;

import java.beans.PropertyEditorSupport;
import java.util.stream.Stream;

/**
 * Converts the name of a mode without a constant to {@link SyncMode#OTHER}. Spring finds this editor by its name, so it
 * also applies to a binder that runs before the application has beans.
 */
final class SyncModeEditor extends PropertyEditorSupport {

    @Override
    public void setAsText(String text) {
        setValue(text.trim().isEmpty() ? null : modeOf(ModeProviders.canonical(text)));
    }

    private static SyncMode modeOf(String name) {
        return Stream.of(SyncMode.values())
                .filter(mode -> mode.toString().equals(name))
                .findFirst()
                .orElse(SyncMode.OTHER);
    }
}
