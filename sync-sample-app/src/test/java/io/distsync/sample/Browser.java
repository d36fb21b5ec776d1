package io.distsync.sample;

import static io.distsync.testsupport.wait.Waits.BOUND;

import io.distsync.testsupport.tier.Machine;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import java.util.stream.Stream;
import org.openqa.selenium.By;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.WindowType;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;
import org.openqa.selenium.logging.LoggingPreferences;
import org.openqa.selenium.support.ui.ExpectedCondition;
import org.openqa.selenium.support.ui.ExpectedConditions;
import org.openqa.selenium.support.ui.WebDriverWait;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

/**
 * Drives the locally installed browser in headless mode with a temporary profile. It downloads no browser or driver.
 */
public final class Browser implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Browser.class);
    private static final List<String> BROWSERS = List.of("chromium", "chromium-browser", "google-chrome");
    private static final List<String> DRIVERS = List.of("chromedriver");

    private final Path profile;
    private final ChromeDriver driver;

    private Browser(Path profile, ChromeDriver driver) {
        this.profile = profile;
        this.driver = driver;
    }

    /** Starts the browser. If none is installed, logs a warning and skips the test. */
    public static Browser open() throws IOException {
        File browser = find(BROWSERS);
        File driver = find(DRIVERS);
        Path profile = Files.createTempDirectory("distsync-browser-");
        ChromeOptions options = new ChromeOptions();
        options.setBinary(browser);
        options.addArguments(
                "--headless=new",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-dev-shm-usage",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--window-size=1280,800",
                "--user-data-dir=" + profile);
        options.setExperimentalOption(
                "prefs", Map.of("credentials_enable_service", false, "profile.password_manager_leak_detection", false));
        LoggingPreferences logging = new LoggingPreferences();
        logging.enable(LogType.BROWSER, Level.ALL);
        options.setCapability("goog:loggingPrefs", logging);
        ChromeDriverService service = new ChromeDriverService.Builder()
                .usingDriverExecutable(driver)
                .usingAnyFreePort()
                .build();
        return new Browser(profile, new ChromeDriver(service, options));
    }

    /** Opens the page in a new tab, waits until it is connected, and returns the handle for {@link #show}. */
    public String openTab(String url) {
        String tab = openPlainTab(url);
        awaitText("stream", "live");
        return tab;
    }

    /** Opens any page in a new tab, and returns the handle for {@link #show}. */
    public String openPlainTab(String url) {
        driver.switchTo().newWindow(WindowType.TAB);
        driver.get(url);
        return driver.getWindowHandle();
    }

    /** Opens any page in the current tab. */
    public void visit(String url) {
        driver.get(url);
    }

    /** Sends keys to the element that has the focus. */
    public void press(CharSequence... keys) {
        driver.switchTo().activeElement().sendKeys(keys);
    }

    /** Sends a command of the Chrome DevTools Protocol. */
    public Map<String, Object> devTools(String command, Map<String, Object> parameters) {
        return driver.executeCdpCommand(command, parameters);
    }

    public void show(String tab) {
        driver.switchTo().window(tab);
    }

    public void closeTab(String tab) {
        show(tab);
        driver.close();
        driver.switchTo().window(driver.getWindowHandles().iterator().next());
    }

    public void doubleClick(String id) {
        new Actions(driver).doubleClick(element(id)).perform();
    }

    public void click(String id) {
        WebElement element = element(id);
        await(ExpectedConditions.elementToBeClickable(element));
        element.click();
    }

    public void type(String id, String text) {
        element(id).clear();
        element(id).sendKeys(text);
    }

    public String text(String id) {
        return element(id).getText();
    }

    public void awaitText(String id, String text) {
        await(ExpectedConditions.textToBe(By.id(id), text));
    }

    /** Waits until a JavaScript expression is true in the current tab. */
    public void awaitTrue(String expression) {
        await(ExpectedConditions.jsReturnsValue("return (" + expression + ") || null"));
    }

    public <T> T await(ExpectedCondition<T> condition) {
        return new WebDriverWait(driver, BOUND, Duration.ofMillis(50)).until(condition);
    }

    public List<WebElement> all(String selector) {
        return driver.findElements(By.cssSelector(selector));
    }

    public Object script(String script, Object... arguments) {
        Object result = driver.executeScript(script, arguments);
        return result == null ? "" : result;
    }

    /** Answers the requests of the current tab whose path contains the text. They do not reach the server. */
    public void answer(String path, int status, String json) {
        script("""
            const [part, status, json] = arguments;
            const original = window.fetch;
            window.fetch = async (path, options) => path.includes(part) ? new Response(json, { status }) : original(path, options)\
            """, path, status, json);
    }

    /** Fails the requests of the current tab whose path contains the text, as a broken connection would. */
    public void disconnect(String path) {
        script("""
            const [part] = arguments;
            const original = window.fetch;
            window.fetch = (path, options) => path.includes(part) ? Promise.reject(new TypeError()) : original(path, options)\
            """, path);
    }

    /** Returns the text of a column in the newest row of the change list. */
    public String newest(String column) {
        return String.valueOf(
                script("return document.querySelector('#rows tr:first-child ." + column + "')?.textContent ?? ''"));
    }

    /** Returns the texts that overflow the selected elements. */
    public List<?> clippedTexts(String selector) {
        return texts("""
            return [...document.querySelectorAll(arguments[0])]
              .filter(element => element.scrollWidth > element.clientWidth && getComputedStyle(element).display !== 'inline')
              .map(element => element.textContent)\
            """, selector);
    }

    /** Returns the text nodes of the selected elements that wrap onto another line. */
    public List<?> wrappedTexts(String selector) {
        return texts("""
            return [...document.querySelectorAll(arguments[0])].flatMap(element => [...element.childNodes])
              .filter(text => {
                const range = document.createRange();
                range.selectNodeContents(text);
                return new Set([...range.getClientRects()].map(line => line.top)).size > 1;
              })
              .map(text => text.textContent)\
            """, selector);
    }

    private List<?> texts(String script, String selector) {
        return (List<?>) Objects.requireNonNull(driver.executeScript(script, selector));
    }

    /** Emulates a phone with the given screen size. */
    public void emulatePhone(int width, int height) {
        driver.executeCdpCommand(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 2, "mobile", true));
    }

    public void prefer(String feature, String value) {
        driver.executeCdpCommand(
                "Emulation.setEmulatedMedia", Map.of("features", List.of(Map.of("name", feature, "value", value))));
    }

    /** Returns the console warnings and errors since the last call. */
    public List<String> consoleWarnings() {
        return driver.manage().logs().get(LogType.BROWSER).getAll().stream()
                .filter(entry -> entry.getLevel().intValue() >= Level.WARNING.intValue())
                .map(LogEntry::getMessage)
                .toList();
    }

    @Override
    public void close() {
        driver.quit();
        try {
            FileSystemUtils.deleteRecursively(profile);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private WebElement element(String id) {
        return driver.findElement(By.id(id));
    }

    private static File find(List<String> names) {
        List<String> folders = Stream.concat(
                        Stream.of("/usr/bin"),
                        Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator)))
                .toList();
        Optional<File> found = folders.stream()
                .flatMap(folder -> names.stream().map(name -> new File(folder, name)))
                .filter(File::canExecute)
                .findFirst();
        if (found.isPresent()) {
            return found.get();
        }
        String reason = "The live page was NOT tested: no " + String.join(", ", names)
                + " is installed (Debian: apt-get install chromium chromium-driver).";
        log.warn(reason); // the build does not print why a test was skipped
        throw Machine.lacks(reason);
    }
}
