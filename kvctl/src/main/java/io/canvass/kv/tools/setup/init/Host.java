package io.canvass.kv.tools.setup.init;

import java.net.InetAddress;
import java.net.URI;
import java.util.List;
import java.util.Locale;

import io.canvass.kv.node.config.MemberSyntax;
import io.canvass.kv.tools.cli.Printable;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.util.IPAddress;

/**
 * A name or address that clients can verify in a certificate.
 *
 * @param name in lower case, and without brackets
 */
record Host(String name) {
    static final List<Host> LOOPBACK = List.of(new Host("localhost"), new Host("127.0.0.1"));

    /** @throws IllegalArgumentException with a sentence for the user */
    static Host parse(String text) {
        Host host = new Host(text.toLowerCase(Locale.ROOT).replaceFirst("^\\[(.*)]$", "$1").replaceFirst("\\.$", ""));
        if (!MemberSyntax.isAddress(host + ":1") || URI.create("https://" + host).getHost() == null) {
            throw new IllegalArgumentException("'" + Printable.text(text) + "' is not a host name or IP address that HTTPS clients can use."
                    + " Write it like kv-1.example.net, without a scheme, a port or underscores");
        }
        return host;
    }

    boolean isAddress() {
        return IPAddress.isValid(name);
    }

    boolean isLoopback() {
        return name.equals("localhost") || (isAddress() && InetAddress.ofLiteral(name).isLoopbackAddress());
    }

    GeneralName inCertificate() {
        return new GeneralName(isAddress() ? GeneralName.iPAddress : GeneralName.dNSName, name);
    }

    /** As in a URL. */
    @Override
    public String toString() {
        return name.contains(":") ? "[" + name + "]" : name;
    }
}
