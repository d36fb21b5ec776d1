package io.distsync.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distsync.NothingLeftBehind;
import io.distsync.testsupport.prerequisite.Prerequisite;
import io.distsync.testsupport.prerequisite.Prerequisites;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Provides a store to each test case and verifies the invariants afterwards. Skips cases that need an unsupported
 * capability, and prints them with the reason at the end of the suite.
 */
final class ConformanceLifecycle
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {

    private static final Namespace NAMESPACE = Namespace.create(ConformanceLifecycle.class);

    private final NothingLeftBehind leakCheck;

    ConformanceLifecycle(NothingLeftBehind leakCheck) {
        this.leakCheck = leakCheck;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (isSuite(context)) {
            context.getStore(NAMESPACE).put(Report.class, new Report());
        }
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        BackendFixture fixture = suite(context).fixture();
        String unmet = Prerequisites.unmet(
                Prerequisites.neededBy(context.getRequiredTestClass(), context.getRequiredTestMethod()),
                fixture.lacking());
        Report report = context.getStore(NAMESPACE).getOrDefault(Report.class, Report.class, new Report());
        report.cases.incrementAndGet();
        if (!unmet.isEmpty()) {
            fixture.close();
            report.skip(context, unmet);
        }
        StoreUnderTest store = new StoreUnderTest(fixture, leakCheck);
        context.getStore(NAMESPACE).put(StoreUnderTest.class, store);
        verifyDeclaredLacks(context, fixture);
        if (List.of(context.getRequiredTestMethod().getParameterTypes()).contains(AdminUnderTest.class)
                && AdminUnderTest.isLacking(store.client())) {
            report.skip(context, "the backend does not implement StoreAdmin");
        }
    }

    @Override
    public void afterEach(ExtensionContext context) {
        StoreUnderTest store = context.getStore(NAMESPACE).remove(StoreUnderTest.class, StoreUnderTest.class);
        if (store == null) {
            return;
        }
        try {
            if (context.getExecutionException().isEmpty()) {
                store.verify();
            }
        } finally {
            store.close();
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (isSuite(context)) {
            Report report = context.getStore(NAMESPACE).remove(Report.class, Report.class);
            if (report != null) {
                report.print(context.getDisplayName());
            }
        }
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == StoreUnderTest.class || type == TopicUnderTest.class || type == AdminUnderTest.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        StoreUnderTest store = context.getStore(NAMESPACE).get(StoreUnderTest.class, StoreUnderTest.class);
        if (store == null) {
            throw new IllegalStateException("the store is only available as a parameter of a test method");
        }
        Class<?> type = parameter.getParameter().getType();
        if (type == AdminUnderTest.class) {
            return AdminUnderTest.of(store.client());
        }
        return type == StoreUnderTest.class ? store : store.topic("topic");
    }

    private static boolean isSuite(ExtensionContext context) {
        return SyncBackendConformance.class.isAssignableFrom(context.getRequiredTestClass());
    }

    private static SyncBackendConformance suite(ExtensionContext context) {
        return context.getRequiredTestInstances()
                .findInstance(SyncBackendConformance.class)
                .orElseThrow();
    }

    /** A class that declared a capability of its fixture as lacking would lose cases unnoticed. */
    private static void verifyDeclaredLacks(ExtensionContext context, BackendFixture fixture) {
        List<Class<?>> testClasses = new ArrayList<>(context.getEnclosingTestClasses());
        testClasses.add(context.getRequiredTestClass());
        Set<Prerequisite> declared = Prerequisites.lackedBy(testClasses);
        assertThat(Stream.of(Capability.values()).filter(each -> declared.contains(Prerequisites.of(each))))
                .as("the capabilities in @Lacks")
                .isSubsetOf(fixture.lacking().keySet());
    }

    private static final class Report {

        private final AtomicInteger cases = new AtomicInteger();
        private final List<String> skipped = Collections.synchronizedList(new ArrayList<>());

        void skip(ExtensionContext context, String reason) {
            skipped.add(context.getDisplayName() + " (" + reason + ")");
            assumeTrue(false, reason);
        }

        void print(String suite) {
            System.out.println(suite + ": " + cases + " cases, " + skipped.size() + " skipped");
            skipped.stream().sorted().forEach(reason -> System.out.println("  skipped " + reason));
        }
    }
}
