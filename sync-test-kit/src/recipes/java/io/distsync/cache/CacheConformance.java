package io.distsync.cache;

import io.distsync.NothingLeftBehind;
import io.distsync.ServiceFixture;
import io.distsync.testsupport.prerequisite.Prerequisites;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The rules of near caches, which every backend must pass. A backend with a shared level supplies a {@link
 * CacheFixture}.
 */
@Timeout(120)
@Tag("caches")
public abstract class CacheConformance {

    @RegisterExtension
    final NothingLeftBehind nothingLeftBehind = new NothingLeftBehind();

    private CacheNodes nodes;

    /** Creates the fixture for one test. The store may contain data of other tests. */
    protected abstract ServiceFixture createFixture() throws Exception;

    @BeforeEach
    void openStore(TestInfo test) throws Exception {
        nodes = new CacheNodes(createFixture());
        nodes.require(Prerequisites.neededBy(test));
    }

    @AfterEach
    void closeStore() {
        nodes.close();
    }

    @Nested
    class Writes extends InvalidationCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Loaders extends LoadingCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Outages extends OutageCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Keys extends KeyCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Values extends ValueCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Copies extends CopyCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    @Tag("cache-inventory")
    class Inventory extends CacheInventoryCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }

    @Nested
    class Entries extends EntryCases {
        @Override
        CacheNodes nodes() {
            return nodes;
        }
    }
}
