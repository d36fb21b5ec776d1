package io.distsync.backend.faults;

import io.distsync.testsupport.docs.Repository;
import io.distsync.testsupport.net.Certificate;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/** The TLS files of one member. The test replaces them, and the member reads them for each handshake. */
record PemBundle(Path directory) {

    private static final String IDENTITY = "identity.pem";
    private static final String TRUSTED = "trusted.pem";
    private static final String KEY_START = "-----BEGIN PRIVATE KEY-----";
    private static final String KEY_END = "-----END PRIVATE KEY-----";
    private static final char[] NO_PASSWORD = {};

    void identifyAs(Certificate certificate) throws IOException {
        replace(IDENTITY, Stream.of(certificate.certificate(), certificate.key()));
    }

    void trustOnly(Certificate... authorities) throws IOException {
        replace(TRUSTED, Stream.of(authorities).map(Certificate::certificate));
    }

    private void replace(String file, Stream<Path> parts) throws IOException {
        Path next = Files.createDirectories(directory).resolve("next.pem");
        Files.writeString(next, String.join("", parts.map(Repository::read).toList()));
        Files.move(next, directory.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    X509ExtendedKeyManager keys() {
        try {
            String pem = Files.readString(directory.resolve(IDENTITY));
            int start = pem.indexOf(KEY_START);
            byte[] encoded =
                    Base64.getMimeDecoder().decode(pem.substring(start + KEY_START.length(), pem.indexOf(KEY_END)));
            PrivateKey key = KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(encoded));
            KeyStore store = emptyStore();
            store.setKeyEntry("key", key, NO_PASSWORD, certificates(pem.substring(0, start)));
            KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            factory.init(store, NO_PASSWORD);
            return (X509ExtendedKeyManager) factory.getKeyManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("failed to read the key in " + directory, e);
        }
    }

    X509ExtendedTrustManager trust() {
        try {
            KeyStore store = emptyStore();
            for (X509Certificate certificate : certificates(Files.readString(directory.resolve(TRUSTED)))) {
                store.setCertificateEntry("authority" + store.size(), certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return (X509ExtendedTrustManager) factory.getTrustManagers()[0];
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("failed to read the authorities in " + directory, e);
        }
    }

    /** Uses JKS, because PKCS12 spends many rounds of hashing on each key. */
    private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        return store;
    }

    private static X509Certificate[] certificates(String pem) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .toArray(X509Certificate[]::new);
    }
}
