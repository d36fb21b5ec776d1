package io.distsync.boot.internal.config.importing;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;

/** A {@code sync:} location. */
final class ImportResource extends ConfigDataResource {

    private final ConfigDataLocation location;

    ImportResource(ConfigDataLocation location) {
        super(location.isOptional());
        this.location = location;
    }

    ConfigDataLocation location() {
        return location;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ImportResource resource && location.equals(resource.location);
    }

    @Override
    public int hashCode() {
        return location.hashCode();
    }

    @Override
    public String toString() {
        return location.getValue();
    }
}
