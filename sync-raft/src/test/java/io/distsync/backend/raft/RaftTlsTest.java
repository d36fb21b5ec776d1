package io.distsync.backend.raft;

import static io.distsync.backend.raft.TestCluster.put;
import static io.distsync.backend.raft.TestCluster.retrying;
import static io.distsync.backend.raft.TestCluster.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.distsync.backend.BackendInfo;
import io.distsync.testsupport.net.Ports;
import io.distsync.testsupport.tier.FullBuildTest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullBuildTest
class RaftTlsTest {

    private static final String PASSWORD = "password";

    @TempDir
    static Path folder;

    private static Credentials member;
    private static Credentials renewed;
    private static Credentials otherHost;

    private record Credentials(X509ExtendedKeyManager keys, X509Certificate certificate) {}

    @BeforeAll
    static void createCertificates() throws Exception {
        member = create("member", "ip:127.0.0.1");
        renewed = create("renewed", "ip:127.0.0.1");
        otherHost = create("other", "dns:localhost");
    }

    @Test
    @DisplayName("A8: members replicate over mutual TLS and use renewed certificates without a restart")
    void certificatesCanBeRenewed() throws Exception {
        var keys = new AtomicReference<>(member.keys());
        var trust = new AtomicReference<>(trusting(member));
        try (TestCluster cluster = new TestCluster("a", "b")
                .with(builder -> builder.tls(keys::get, trust::get))
                .startAll()) {
            put(cluster.member("b"), "key", "1");
            cluster.stop("b");
            keys.set(renewed.keys());
            trust.set(trusting(renewed));

            put(cluster.start("b"), "key", "2");

            assertThat(value(cluster.member("a"), "key")).isEqualTo("2");
        }
    }

    @Test
    @DisplayName("A8: a node without TLS, with an untrusted certificate or from an unknown host cannot join")
    void strangersAreRejected() throws Exception {
        X509ExtendedTrustManager trust = trusting(member, otherHost);
        try (TestCluster cluster = new TestCluster("a")) {
            RaftSyncBackend a = cluster.start(cluster.builder("a").tls(member::keys, () -> trust));
            put(a, "key", "secret");
            String unknownHost = "localhost:" + Ports.free();

            cluster.start(cluster.builder("plain").listener(TestCluster.freeAddress()));
            cluster.awaitProblem("plain", "[a] did not reply");
            cluster.stop("plain");
            cluster.start(cluster.builder("untrusted")
                    .listener(TestCluster.freeAddress())
                    .tls(renewed::keys, () -> trust));
            cluster.awaitProblem("untrusted", "[a] did not reply");
            cluster.stop("untrusted");
            cluster.start(cluster.builder("unknown").listener(unknownHost).tls(otherHost::keys, () -> trust));
            cluster.awaitProblem("unknown", "PERMISSION_DENIED");
            assertThat(cluster.member("unknown").info().details()).containsEntry(BackendInfo.REFUSED, "true");
            assertThat(a.status().members()).hasSize(1);

            retrying(() -> a.addMember("unknown", unknownHost));
            assertThat(value(cluster.member("unknown"), "key")).isEqualTo("secret");
        }
    }

    @Test
    @DisplayName("A8: a member rejects a peer whose certificate does not name the dialled host")
    void serverCertificateMustMatchItsAddress() throws Exception {
        X509ExtendedTrustManager trust = trusting(member, otherHost);
        try (TestCluster cluster = new TestCluster("a", "b")) {
            cluster.start(cluster.builder("a").tls(member::keys, () -> trust));
            cluster.start(cluster.builder("b").tls(otherHost::keys, () -> trust));

            cluster.awaitProblem("a", "No subject alternative names matching");
        }
    }

    private static Credentials create(String name, String host) throws Exception {
        Path file = folder.resolve(name + ".p12");
        String options = "-J-XX:TieredStopAtLevel=1 -genkeypair -keyalg EC -alias key -validity 7 -storepass "
                + PASSWORD + " -dname CN=" + name + " -ext san=" + host;
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", file.toString()));
        command.addAll(List.of(options.split(" ")));
        assertThat(new ProcessBuilder(command).start().waitFor()).isZero();
        KeyStore store = KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
        KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, PASSWORD.toCharArray());
        return new Credentials(
                (X509ExtendedKeyManager) factory.getKeyManagers()[0], (X509Certificate) store.getCertificate("key"));
    }

    private static X509ExtendedTrustManager trusting(Credentials... trusted)
            throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (Credentials credentials : trusted) {
            store.setCertificateEntry("certificate" + store.size(), credentials.certificate());
        }
        TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    }
}
