package io.distsync.console;

import static io.distsync.console.Operator.link;
import static io.distsync.testsupport.wait.Waits.BOUND;
import static io.distsync.testsupport.wait.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.SyncMap;
import io.distsync.SyncService;
import io.distsync.Topic;
import io.distsync.cache.SyncCache;
import io.distsync.cache.SyncCaches;
import io.distsync.config.ConfigChange;
import io.distsync.config.SyncConfig;
import io.distsync.console.Ledger.Deposited;
import io.distsync.election.Candidacy;
import io.distsync.election.LeaderTerm;
import io.distsync.election.LeadershipListener;
import io.distsync.election.RevocationReason;
import io.distsync.election.SyncElections;
import io.distsync.event.EventStore;
import io.distsync.event.Expected;
import io.distsync.lock.LockGrant;
import io.distsync.lock.SyncLocks;
import io.distsync.registry.Registration;
import io.distsync.registry.ServiceInstance;
import io.distsync.registry.SyncRegistry;
import io.distsync.sample.Browser;
import io.distsync.semaphore.Permit;
import io.distsync.semaphore.SyncSemaphores;
import io.distsync.shard.ShardGroup;
import io.distsync.shard.ShardListener;
import io.distsync.shard.SyncShards;
import io.distsync.testsupport.redis.RedisServer;
import io.distsync.testsupport.redis.RedisServer.Durability;
import io.distsync.testsupport.tier.FullBuildTest;
import io.distsync.testsupport.tier.ServerTest;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;
import org.openqa.selenium.WebElement;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Operates two nodes on Redis through the console. The page comes from one node, and the resources belong to the other. The class is
 * long because its cases share the browser and the nodes, which start slowly.
 */
@ServerTest
@FullBuildTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleBrowserTest {

    private static final String MARKUP = "<img src=x> \"a\" 'b' /c//../d?e=f&g#h+%2F 报表";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private ConfigurableApplicationContext one;
    private ConfigurableApplicationContext other;
    private RedisServer redis;
    private Browser browser;
    private Operator operator;

    record Account(long id, String owner) {}

    @BeforeAll
    void start() throws IOException {
        browser = closeLater(Browser.open());
        redis = closeLater(RedisServer.start(Durability.NONE));
        one = closeLater(ConsoleNode.start("web-1", redis.port()));
        other = closeLater(ConsoleNode.start(
                "web-2",
                redis.port(),
                "test.csrf=spa",
                "server.servlet.context-path=/shop",
                "management.endpoints.web.path-mapping.syncconsole=tools/console"));
        operator = new Operator(browser, "http://127.0.0.1:" + portOf(one) + "/actuator/syncconsole");
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    private static String portOf(ConfigurableApplicationContext node) {
        return node.getEnvironment().getRequiredProperty("local.server.port");
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : opened) {
            resource.close();
        }
    }

    /** The browser logs each violation of a content security policy, and each error of a script. */
    @AfterEach
    void pageStaysWithinItsOriginAndPolicy() {
        assertThat(browser.consoleWarnings())
                .allMatch(warning -> warning.contains("the server responded with a status"));
        assertThat((List<?>) browser.script("""
                    return performance.getEntriesByType('resource').map(({ name }) => name)
                      .filter((url) => new URL(url).origin !== location.origin)""")).isEmpty();
        assertThat(browser.all("main img, main b, dialog img")).isEmpty();
    }

    @Test
    void sharedLinkLeadsToALockThatTheOperatorReleases() {
        try (LockGrant holder =
                other.getBean(SyncLocks.class).tryLock(MARKUP, BOUND).orElseThrow()) {
            CompletableFuture<Optional<LockGrant>> waiter =
                    one.getBean(SyncLocks.class).tryLockAsync(MARKUP, Duration.ofHours(1));
            operator.signIn("olga", "?kind=locks");
            operator.looksAt("locks");
            operator.signIn("olga", operator.find("main a.name").getDomAttribute("href"));
            assertThat(operator.text("h1")).isEqualTo(MARKUP);
            operator.sees(".queue .holder", "web-2");
            operator.sees(".queue .waiter", "web-1");
            operator.looksAt("lock");

            operator.click("[data-action=release]");
            assertThat(operator.text("dialog")).contains(holder.token().toString(), "fencing");
            operator.looksAt("release");
            operator.confirm("<b>hangs</b>");

            operator.sees("#messages", "Applied.");
            eventually().until(() -> !holder.isValid());
            assertThat(waiter).succeedsWithin(BOUND);
            waiter.join().orElseThrow().close();
        }
        operator.open("?kind=audit");
        assertThat(operator.text("tbody tr")).contains("olga", "<b>hangs</b>", "Applied", "shop@web-2");
        operator.looksAt("audit");
        operator.click("main a.name");
        operator.sees(".facts", "Ownershop@web-2");
        assertThat(operator.text(".facts")).doesNotContain("Target");
    }

    @Test
    void openConfirmationSurvivesUpdatesAndCannotReleaseTheNextHolder() {
        SyncLocks locks = other.getBean(SyncLocks.class);
        try (LockGrant first = locks.tryLock("invoices", BOUND).orElseThrow()) {
            operator.signIn("olga", link("locks", "invoices"));
            operator.sees("main", first.token().toString());
            operator.click("[data-action=release]");
            browser.press("first half");
        }
        try (LockGrant next = locks.tryLock("invoices", BOUND).orElseThrow()) {
            operator.sees("main", next.token().toString());
            browser.press(", second half");
            assertThat(operator.find("[name=reason]").getDomProperty("value")).isEqualTo("first half, second half");
            browser.press(Keys.ENTER);

            operator.sees("dialog", "Not applied.");
            assertThat(locks.tryLock("invoices", Duration.ZERO)).isEmpty();
        }
    }

    @Test
    void editKeepsEveryDigitOfALong() {
        Topic<Account> topic = Topic.of("accounts", Account.class);
        SyncMap<Account> accounts = other.getBean(SyncService.class).map(topic);
        one.getBean(SyncService.class).map(topic);
        String key = MARKUP + "x".repeat(150);
        accounts.put(key, new Account(Long.MAX_VALUE - 2, "Alice"));
        operator.signIn("olga", link("topics", "accounts"));
        operator.looksAt("topic");

        operator.click("[data-action=edit]");
        WebElement editor = operator.find("dialog textarea");
        String edited = String.valueOf(editor.getDomProperty("value")).replace("Alice", "<b>Bob</b>");
        editor.sendKeys("{");
        operator.confirm("renamed");
        operator.sees("dialog", "not valid JSON");
        operator.looksAt("edit");
        editor.clear();
        editor.sendKeys(edited);
        operator.confirm("");

        operator.sees("#messages", "Applied.");
        operator.sees("tbody", "<b>Bob</b>");
        eventually()
                .until(() ->
                        accounts.get(key).orElseThrow().value().equals(new Account(Long.MAX_VALUE - 2, "<b>Bob</b>")));
    }

    @Test
    void configurationChangesAfterAReviewAndRollsBackWithoutLosingASecret() {
        SyncConfig config = other.getBean(SyncConfig.class);
        Map<String, String> original = Map.of("pool.size", "20", "pool.password", "hunter2");
        config.write(ConfigChange.of("default", 0).setAll(original));
        operator.signIn("olga", "?page=config");

        operator.click("[aria-label='Edit pool.password']");
        operator.click("[aria-label='Edit pool.size']");
        browser.press(Keys.chord(Keys.CONTROL, "a"), "50");
        operator.looksAt("config");
        operator.click(".draft .primary");
        operator.sees(".difference", "− pool.size = 20+ pool.size = 50");
        assertThat(config.read("default").version())
                .as("the version during the review")
                .isEqualTo(1);
        operator.looksAt("review");
        operator.confirm("sale");

        operator.sees("#config-version", "Version 2");
        assertThat(config.read("default").values()).isEqualTo(Map.of("pool.size", "50", "pool.password", "hunter2"));
        assertThat(config.read("default").author()).isEqualTo("olga");
        eventually().until(() -> "50".equals(other.getEnvironment().getProperty("pool.size")));

        operator.click("#messages button");
        operator.click("[aria-label='Roll back to version 1']");
        operator.sees(".difference", "− pool.size = 50+ pool.size = 20");
        operator.looksAt("rollback");
        operator.confirm("the sale is over");

        operator.sees("#config-version", "Version 3");
        operator.looksAt("history");
        assertThat(config.read("default").values()).isEqualTo(original);
        assertThat(operator.text("body")).doesNotContain("hunter2");
    }

    @Test
    void viewerSeesNoActions() {
        operator.signIn("victor", "?kind=nodes");

        for (String screen : List.of("?page=config", "?page=backup", link("jobs", "settle-payments@default"))) {
            operator.open(screen);

            operator.sees("main", "Your account may only read here.");
            assertThat(browser.all("main button")).as(screen).isEmpty();
        }
        operator.looksAt("viewer");
    }

    @Test
    void endedSessionChangesNothing() {
        operator.signIn("olga", link("parcels", "parcel-1"));
        operator.click("[data-action=forward]");

        operator.signOut();
        operator.confirm("late");

        operator.sees("dialog", "Not applied. Your session has ended.");
        operator.sees(".alerts", "Sign in again");
        operator.sees("#freshness", "Stale");
        browser.press(Keys.ESCAPE);
        operator.looksAt("session");
    }

    @Test
    void unknownKindIsShownAndItsUnknownOutcomeIsNotRepeated() {
        operator.signIn("olga", link("parcels", "parcel-1"));
        assertThat(operator.text("main")).contains("Transit1 min 30 s", "9223372036854775807", "<b>north</b>");
        assertThat(operator.text("main"))
                .contains("9007199254740993.5", "12,346", "Scanned at 20")
                .doesNotContain(Parcels.SCANNED);

        operator.click("[data-action=forward]");
        operator.confirm("late");

        operator.sees("dialog", "Outcome unknown.");
        assertThat(browser.all("dialog [type=submit]")).isEmpty();
    }

    @Test
    void listContinuesOverEmptyPagesDropsRepeatsAndMarksStaleData() {
        operator.signIn("olga", "?kind=parcels");
        operator.sees(".pager", "17 results so far");
        operator.click(".pager button");
        operator.sees(".pager", "complete");
        assertThat(browser.all("tbody tr")).hasSize(Parcels.COUNT);

        browser.script(
                "getSelection().selectAllChildren(document.querySelector('tbody tr:last-child a')); scrollTo(0, 200)");
        one.getBean(Parcels.class).isBroken = true;
        try {
            operator.sees("main", "The depot is closed.");
            assertThat(operator.text("#freshness")).isEqualTo("Stale");
            assertThat(browser.all("[data-stale] tbody tr")).hasSize(Parcels.COUNT);
        } finally {
            one.getBean(Parcels.class).isBroken = false;
        }
        browser.press("r");
        operator.sees("#freshness", "Live");
        assertThat(browser.script("return `${getSelection()} at ${scrollY}`")).isEqualTo("parcel-24 at 200");
    }

    @Test
    void hiddenTabSendsNoRequests() {
        operator.signIn("olga", "?kind=nodes");
        operator.sees("tbody", "web-2");
        operator.looksAt("nodes");
        String requestsWhenHidden = """
                Object.defineProperty(document, 'hidden', { value: %s, configurable: true });
                const [original, urls] = [fetch, []];
                window.fetch = (url, options) => { urls.push(url); return original(url, options); };
                dispatchEvent(new Event('changed'));
                return new Promise((resolve) => setTimeout(() => resolve(urls.length)));""";
        browser.click("pause");

        browser.await(
                driver -> !browser.script(requestsWhenHidden.formatted(false)).equals(0L));
        assertThat(browser.script(requestsWhenHidden.formatted(true))).isEqualTo(0L);
    }

    @Test
    void keyboardFindsAJobWhoseFailureThenAppearsOnTheFirstScreen() {
        operator.signIn("olga", "");
        assertThat(operator.text(".verdict"))
                .contains("Checked only in part: Parcels")
                .doesNotContain("No problems found");

        browser.press("/");
        browser.press("settle", Keys.ENTER);
        operator.sees("tbody", "settle-payments");
        operator.looksAt("search");
        browser.press("j");
        browser.press(Keys.ENTER);
        operator.requests("run");
        operator.find(".timeline .run[data-mark=bad]");
        operator.looksAt("job");

        browser.press("o");
        operator.sees("#freshness", "Live");
        assertThat(browser.all(".finding a")).extracting(WebElement::getText).contains("settle-payments");
        operator.looksAt("overview");
    }

    @Test
    void pictureNamesTheOwnerAmongTheLargestNumberOfShards() {
        try (SyncShards shards = SyncShards.builder(other.getBean(SyncService.class))
                        .owner("web-2")
                        .build();
                ShardGroup group = shards.join("tenants", SyncShards.MAX_SHARDS, new ShardListener() {})) {
            eventually().until(() -> group.owned().size() == SyncShards.MAX_SHARDS);
            operator.signIn("olga", link("shards", "tenants"));

            operator.find(".lookup input").sendKeys("9999");

            operator.sees("output", "Shard 9999: web-2");
            operator.looksAt("shards");
        }
    }

    @Test
    void lagOfAFailedProjectionGrowsUntilTheOperatorSkipsTheEvent() {
        EventStore<Deposited> deposits = other.getBeanProvider(
                        new ParameterizedTypeReference<EventStore<Deposited>>() {})
                .getObject();
        deposits.append("account-7", Expected.any(), List.of(new Deposited(-1), new Deposited(500)));
        operator.signIn("olga", link("projections", "balances@ledger"));
        operator.sees(".figure", "2 events behind");

        deposits.append("account-8", Expected.any(), Collections.nCopies(40, new Deposited(500)));

        operator.sees("main", "The lag has grown by 40");
        operator.find("[data-action=skip]");
        operator.looksAt("projection");
        operator.requests("skip");
        operator.sees(".figure", "Caught up");
    }

    @Test
    @SuppressWarnings("try") // The candidacy only has to be open.
    void operatorReleasesAPermitAndEndsATerm() {
        CompletableFuture<LeaderTerm> firstTerm = new CompletableFuture<>();
        LeadershipListener listener = new LeadershipListener() {
            @Override
            public void elected(LeaderTerm term) {
                firstTerm.complete(term);
            }

            @Override
            public void revoked(LeaderTerm term, RevocationReason reason) {}
        };
        try (Permit permit = other.getBean(SyncSemaphores.class)
                        .semaphore("exports", 3)
                        .tryAcquire(2, BOUND)
                        .orElseThrow();
                Candidacy ignored = other.getBean(SyncElections.class).join("importer", listener)) {
            LeaderTerm term = assertThat(firstTerm).succeedsWithin(BOUND).actual();
            operator.signIn("olga", link("semaphores", "exports"));
            operator.sees(".queue .holder", "2 permits");
            operator.looksAt("semaphore");
            operator.applies("release");
            eventually().until(() -> !permit.isValid());

            operator.open(link("elections", "importer"));
            operator.sees(".queue .holder", "web-2");
            operator.looksAt("election");
            operator.applies("step-down");
            eventually().until(() -> !term.isValid());
        }
    }

    @Test
    @SuppressWarnings("try") // The registration only has to be open.
    void operatorTakesAnInstanceOutOfServiceAndClearsACache() {
        SyncRegistry registry = other.getBean(SyncRegistry.class);
        try (Registration ignored = registry.register(ServiceInstance.of("orders", "127.0.0.1", 8080))) {
            operator.signIn("olga", link("instances", "orders"));
            operator.find("[data-action=out-of-service]");
            operator.looksAt("service");
            operator.applies("out-of-service");
            assertThat(registry.fetch("orders").available()).isEmpty();
        }
        SyncCache<String, String> products = other.getBean(SyncCaches.class).cache("products", String.class);
        assertThat(products.get("7", key -> "old")).isEqualTo("old");

        operator.open(link("caches", "products"));
        operator.find("[data-action=clear]");
        operator.looksAt("cache");
        operator.applies("clear");

        eventually().until(() -> "new".equals(products.get("7", key -> "new")));
    }

    @Test
    void topicIsRemovedAfterTheOperatorRepeatsItsId() {
        other.getBean(SyncService.class).map(Topic.of("obsolete", String.class)).put("a", "b");
        operator.signIn("olga", link("topics", "obsolete"));

        operator.click("[data-action=remove]");
        operator.sees("dialog", "Type “obsolete” to confirm");
        browser.press("obsolete");
        operator.looksAt("remove");
        operator.confirm("unused");

        operator.sees("#messages", "Applied.");
    }

    @Test
    void emptyScreensSayWhyTheyAreEmpty() {
        operator.signIn("olga", "?kind=locks&filter=nothing");
        operator.sees("main", "No name contains “nothing”.");
        operator.looksAt("empty");

        operator.open(link("locks", "nothing"));
        operator.sees("main", "This resource does not exist at the moment.");

        operator.open("?kind=nothing");
        operator.sees("main", "This node has no kind named “nothing”.");
    }

    /** This node has basic authentication, the CSRF token of a cookie, a context path and a mapped path. */
    @Test
    void backupAndActionsWorkOnTheOtherNode(@TempDir Path downloads) {
        Operator basic =
                new Operator(browser, "http://olga:secret@localhost:" + portOf(other) + "/shop/actuator/tools/console");
        browser.devTools(
                "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", downloads.toString()));
        basic.open("?page=backup");

        basic.click("main .primary");
        basic.confirm("before the upgrade");

        basic.sees("#messages", "The backup is complete.");
        eventually().untilAsserted(() -> assertThat(downloads).isDirectoryContaining("glob:**.backup"));
        basic.sees("tbody", "shop");
        basic.looksAt("backup");

        pauseAndResumeTheJob(basic);
    }

    private static void pauseAndResumeTheJob(Operator basic) {
        basic.open(link("jobs", "settle-payments@default"));
        basic.applies("pause");
        basic.applies("resume");
        basic.find("[data-action=pause]");
    }

    /** Without sessions, Spring Security replaces the token in the cookie after every request. */
    @Test
    void actionsWorkWithBasicAuthenticationAndAMaskedCookieToken() {
        try (ConfigurableApplicationContext third = ConsoleNode.start(
                "web-3",
                redis.port(),
                "test.csrf=cookie",
                "server.servlet.context-path=/third",
                "management.endpoint.syncbackup.access=none")) {
            Operator basic = new Operator(
                    browser, "http://olga:secret@localhost:" + portOf(third) + "/third/actuator/syncconsole");

            pauseAndResumeTheJob(basic);

            basic.open("?page=backup"); // No other node has backups turned off.
            assertThat(basic.text("main"))
                    .contains("Backups are off. Set management.endpoint.syncbackup.access=unrestricted.")
                    .doesNotContain("expos");
            browser.visit("about:blank");
        }
    }

    @Test
    void onlyNodesOfOneApplicationCanDisagreeAboutTheConfiguration() {
        operator.signIn("olga", "?kind=nodes");

        Object findings = browser.script("""
                const node = (application, release, version) => ({ details: { application, release, configVersions: { prod: version } } });
                const nodes = [node('shop', '0.1.0', 6), node('shop', '0.2.0', 7), node('mail', '0.2.0', 1)];
                return import('/actuator/syncconsole/findings.js').then((module) => module.disagreements(nodes).map(({ text }) => text));""");

        assertThat(findings)
                .isEqualTo(List.of(
                        "The nodes run different releases: 0.1.0 (1 node), 0.2.0 (2 nodes).",
                        "The nodes of shop, profile prod, differ: version 6 (1 node), version 7 (1 node)."));
    }

    /** The script replaces the clock and the timer while it runs. No other code of the page runs meanwhile. */
    @Test
    void outageDoesNotDelayTheNextRound() {
        operator.signIn("olga", "?kind=nodes");

        Object pauses = browser.script("""
                return import('/actuator/syncconsole/live.js').then(async ({ Poller, Reading }) => {
                  const [realNow, realTimer, pauses] = [Date.now, setTimeout, []];
                  let now = Date.now();
                  [Date.now, window.setTimeout] = [() => now, (task, pause) => { pauses.push(pause); }];
                  const quick = Array.from({ length: 11 }, () => new Reading(() => 1));
                  const failing = new Reading(() => { now += 20_000; throw new Error(); });
                  const poller = new Poller(() => [failing, ...quick]);
                  await poller.refresh();
                  await poller.refresh();
                  const blocked = new Reading(() => { now += 30_000; });
                  await new Poller(() => [blocked]).refresh();
                  [Date.now, window.setTimeout] = [realNow, realTimer];
                  return pauses;
                });""");

        assertThat(pauses)
                .as("after a new failure, a lasting failure and a blocked read")
                .isEqualTo(List.of(3_000L, 12_000L, 5_000L));
    }

    /** Updates are paused, so only the end of the outage can cause the last read. */
    @Test
    void screenIsReadAgainWhenTheStoreReturns() {
        operator.signIn("olga", "?kind=parcels");
        browser.click("pause");
        one.getBean(Parcels.class).isBroken = true;
        try {
            browser.press("r");
            operator.sees("main", "The depot is closed.");
        } finally {
            one.getBean(Parcels.class).isBroken = false;
        }

        browser.script("""
                const modules = ['node', 'dom'].map((name) => import(`/actuator/syncconsole/${name}.js`));
                return Promise.all(modules).then(([{ status }, { redraw }]) => {
                  status.value.unreachableSince = new Date().toISOString();
                  redraw();
                  return status.refresh();
                });""");

        operator.sees("#freshness", "Paused");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void firstScreenReportsAnUnreachableStoreUntilItReturns() {
        operator.signIn("olga", "");

        redis.kill();

        operator.sees("main", "The store is unreachable from this node.");
        assertThat(operator.text("#verdict")).isEqualTo("The store is unreachable");
        assertThat(operator.text("#freshness")).isIn("No store", "Stale");
        operator.looksAt("outage");

        redis.start();

        browser.await(driver -> !operator.text("main").contains("The store is unreachable"));
    }
}
