package io.distsync.event;

import io.distsync.ServiceFixture;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;

/** The conformance suite of the event store. A subclass for each backend supplies the store. */
@Tag("events")
public abstract class EventStoreConformance {

    /** Creates the fixture for one test. The store may contain topics of other tests. */
    protected abstract ServiceFixture createFixture() throws Exception;

    @Nested
    class Appends extends EventAppendConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    @Tag("fenced-appends")
    class Fences extends FencedAppendConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Reads extends EventReadConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Groups extends EventGroupConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Commands extends EventCommandConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class ChangedClasses extends SnapshotConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Removals extends RemovalConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Projections extends ProjectionConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    @Tag("projection-inventory")
    class Inventory extends ProjectionInventoryConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Rebuilds extends RebuildConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Versions extends ProjectionVersionConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Handlers extends HandlerConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }

    @Nested
    class Filters extends EventFilterConformance {
        @Override
        protected ServiceFixture createFixture() throws Exception {
            return EventStoreConformance.this.createFixture();
        }
    }
}
