package io.distsync.backend.raft;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.apache.ratis.thirdparty.io.netty.util.NetUtil;
import org.jspecify.annotations.Nullable;

/** Matches the subject alternative names of a certificate with hosts (RFC 9525), without name resolution. */
record CertificateHosts(List<String> names) {

    private static final Set<Integer> DNS_OR_IP = Set.of(2, 7);

    static CertificateHosts ofPeer(@Nullable SSLSession session) {
        try {
            Collection<List<?>> names = session == null
                    ? null
                    : ((X509Certificate) session.getPeerCertificates()[0]).getSubjectAlternativeNames();
            return new CertificateHosts(Stream.ofNullable(names)
                    .flatMap(Collection::stream)
                    .filter(name -> DNS_OR_IP.contains((Integer) name.get(0)))
                    .map(name -> (String) name.get(1))
                    .toList());
        } catch (SSLPeerUnverifiedException | CertificateParsingException e) {
            return new CertificateHosts(List.of());
        }
    }

    boolean covers(String host) {
        byte[] ip = NetUtil.createByteArrayFromIpAddressString(host);
        if (ip != null) {
            return names.stream().anyMatch(name -> Arrays.equals(ip, NetUtil.createByteArrayFromIpAddressString(name)));
        }
        int dot = host.indexOf('.');
        String wildcard = dot > 0 ? "*" + host.substring(dot) : host;
        return names.stream().anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
    }
}
