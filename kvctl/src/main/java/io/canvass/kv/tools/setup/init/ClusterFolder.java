package io.canvass.kv.tools.setup.init;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.kv.node.security.Tokens;
import io.canvass.kv.node.support.files.PrivateFiles;
import io.canvass.kv.node.support.files.TextFile;
import io.canvass.kv.tools.cli.Context;
import io.canvass.kv.tools.cli.YamlFile;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.springframework.util.FileSystemUtils;

/** The folders of the admin and the nodes. Each operation prepares all files before it writes one. */
final class ClusterFolder {
    static final String ADMIN = "admin";
    static final String CA = "ca.crt";
    static final String CA_KEY = "ca.key";
    /** The CAs that have been replaced. */
    static final String RETIRED = "retired-ca.crt";
    static final String CERTIFICATE = "node.crt";
    static final String KEY = "node.key";

    private static final String TOKEN = "admin-token";
    private static final String NODES = "nodes.yaml";
    private static final int TOKEN_BYTES = 32;
    private static final SecureRandom RANDOM = new SecureRandom();

    private final Path root;
    private final Path admin;
    private final List<Host> moreNames;
    private final Instant now;
    private final Duration validity;

    /** @param moreNames further names for each certificate that is issued */
    ClusterFolder(Path root, List<Host> moreNames, Instant now, Duration validity) {
        this.root = root;
        this.admin = root.resolve(ADMIN);
        this.moreNames = moreNames;
        this.now = now;
        this.validity = validity;
    }

    void create(List<Node> nodes) throws IOException, GeneralSecurityException {
        Authority authority = Authority.create(now);
        String trusted = Pem.of(authority.certificate());
        byte[] secret = new byte[TOKEN_BYTES];
        RANDOM.nextBytes(secret);
        String token = HexFormat.of().formatHex(secret);
        Map<Path, Map<String, String>> folders = new LinkedHashMap<>();
        folders.put(admin, Map.of(
                CA, trusted,
                CA_KEY, Pem.of(authority.key()),
                TOKEN, token + "\n",
                NODES, list(nodes),
                Context.FILE, new Context(nodes.stream().map(Node::url).toList(), CA, "", "", TOKEN).text()));
        for (Node node : nodes) {
            folders.put(root.resolve(node.id()), files(node, nodes, authority, trusted, Optional.of(token)));
        }
        write(folders);
    }

    /** The new nodes do not get the first token, because no file here shows whether it has been retired. */
    void add(List<Node> members, List<Node> added) throws IOException, GeneralSecurityException {
        Authority authority = authority();
        Path contextFile = admin.resolve(Context.FILE);
        List<String> urls = Stream.concat(Context.read(contextFile).urls().stream(), added.stream().map(Node::url)).distinct().toList();
        Map<String, Object> context = new LinkedHashMap<>(YamlFile.read(contextFile));
        if (!usesFirstToken()) {
            context.put("url", urls);
        }
        Map<Path, Map<String, String>> folders = new LinkedHashMap<>();
        for (Node node : added) {
            folders.put(root.resolve(node.id()), files(node, members, authority, TextFile.read(admin.resolve(CA)) + "\n", Optional.empty()));
        }
        write(folders);
        PrivateFiles.replace(admin.resolve(NODES), bytes(list(Stream.concat(members.stream(), added.stream()).toList())));
        PrivateFiles.replace(contextFile, bytes(YamlFile.text(context)));
    }

    /** A context with the first token must name no node that lacks it, because a command may ask any of its nodes. */
    boolean usesFirstToken() throws IOException {
        Path token = Path.of(Context.read(admin.resolve(Context.FILE)).tokenFile());
        return Files.isRegularFile(token) && !TextFile.read(token).startsWith(Tokens.PREFIX);
    }

    /**
     * Each certificate keeps its key and names, so a node has only one file to replace. It gains the node's
     * current host.
     */
    void renew(List<Node> nodes) throws IOException, GeneralSecurityException {
        Authority authority = authority();
        Map<Path, String> renewed = new LinkedHashMap<>();
        for (Node node : nodes) {
            X509CertificateHolder old = certificate(node);
            renewed.put(
                    inTls(node, CERTIFICATE), issue(authority, node, old.getSubjectPublicKeyInfo(), Pem.names(old)));
        }
        replace(renewed);
    }

    /**
     * A key is written before its certificate, so an interrupted call leaves the old certificate and can be
     * repeated.
     */
    void renewWithNewKeys(List<Node> nodes, Authority authority) throws IOException, GeneralSecurityException {
        Map<Path, String> renewed = new LinkedHashMap<>();
        for (Node node : nodes) {
            KeyPair pair = Authority.newKey();
            renewed.put(inTls(node, KEY), Pem.of(pair.getPrivate()));
            renewed.put(inTls(node, CERTIFICATE),
                    issue(authority, node, Authority.publicKey(pair), Pem.names(certificate(node))));
        }
        replace(renewed);
    }

    private X509CertificateHolder certificate(Node node) throws IOException, GeneralSecurityException {
        Path file = inTls(node, CERTIFICATE);
        X509CertificateHolder found = Pem.certificate(file);
        if (!Authority.hasIssued(Pem.certificate(admin.resolve(CA)), found)
                || !Pem.names(found).contains(node.identity())) {
            throw new GeneralSecurityException(file + " was not issued for " + node.id() + " by " + admin.resolve(CA));
        }
        return found;
    }

    private static void replace(Map<Path, String> files) throws IOException {
        for (Map.Entry<Path, String> file : files.entrySet()) {
            Pem.write(file.getKey(), file.getValue());
        }
    }

    Path inAdmin(String file) {
        return admin.resolve(file);
    }

    Path inTls(Node node, String file) {
        return root.resolve(node.id()).resolve("tls").resolve(file);
    }

    /** The nodes that have been created or added. Never empty. */
    List<Node> nodes() throws IOException {
        Path file = admin.resolve(NODES);
        try {
            if (YamlFile.read(file).get("nodes") instanceof List<?> items && !items.isEmpty()) {
                return items.stream().map(item -> Node.ofVoter(String.valueOf(item))).toList();
            }
            throw new IOException("it lists no nodes");
        } catch (IOException e) {
            throw new IOException(file + " cannot be used: " + TextFile.reason(e) + ". --dir must name the folder that 'kvctl init' wrote", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(file + " cannot be used: " + e.getMessage(), e);
        }
    }

    @SuppressWarnings("JavaUtilDate") // Bouncy Castle uses Date.
    Instant expiry(Node node) throws IOException {
        return Pem.certificate(inTls(node, CERTIFICATE)).getNotAfter().toInstant();
    }

    Authority authority() throws IOException {
        if (Files.exists(admin.resolve(CaChange.NEXT))) {
            throw new IOException("A change of the CA is in progress. Finish its steps with --new-ca first");
        }
        return new Authority(Pem.certificate(admin.resolve(CA)), Pem.key(admin.resolve(CA_KEY)));
    }

    private static String list(List<Node> nodes) {
        return "# The nodes for 'kvctl init --add' and '--renew'. Delete the line of a node that you remove.\n"
                + YamlFile.text(Map.of("nodes", nodes.stream().map(Node::voter).toList()));
    }

    private Map<String, String> files(Node node, List<Node> voters, Authority authority, String trusted, Optional<String> token)
            throws IOException, GeneralSecurityException {
        KeyPair pair = Authority.newKey();
        Map<String, String> files = new HashMap<>(Map.of(
                "application.yaml", SettingsFile.text(node, voters),
                "tls/" + CA, trusted,
                "tls/" + KEY, Pem.of(pair.getPrivate()),
                "tls/" + CERTIFICATE, issue(authority, node, Authority.publicKey(pair), List.of())));
        if (token.isPresent()) {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(bytes(token.get()));
            files.put(TOKEN + ".sha256", "sha256:" + HexFormat.of().formatHex(hash) + "\n");
        }
        return files;
    }

    private String issue(Authority authority, Node node, SubjectPublicKeyInfo key, List<GeneralName> names)
            throws IOException, GeneralSecurityException {
        List<GeneralName> all = Stream.of(names, node.names(), moreNames.stream().map(Host::inCertificate).toList())
                .flatMap(List::stream)
                .toList();
        return Pem.of(authority.issue(node.id(), key, all, now, validity));
    }

    /** Creates all folders or none. Each appears by a rename, which fails if another process has taken its name. */
    private void write(Map<Path, Map<String, String>> folders) throws IOException {
        for (Path folder : folders.keySet()) {
            if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
                throw new IOException(folder + " already exists, and init never overwrites a key."
                        + " Use --add for a new node, --renew for new certificates, or another --dir for a new cluster");
            }
        }
        List<Path> created = new ArrayList<>();
        try {
            for (Map.Entry<Path, Map<String, String>> folder : folders.entrySet()) {
                Path partial = Files.createTempDirectory(PrivateFiles.createDirectories(root), ".init");
                created.add(partial);
                for (Map.Entry<String, String> file : folder.getValue().entrySet()) {
                    Path path = partial.resolve(file.getKey());
                    PrivateFiles.createDirectories(Objects.requireNonNull(path.getParent()));
                    PrivateFiles.create(path, bytes(file.getValue()));
                }
                created.add(Files.move(partial, folder.getKey()));
            }
        } catch (IOException e) {
            created.forEach(folder -> FileSystemUtils.deleteRecursively(folder.toFile()));
            throw new IOException("The folder " + root + " cannot be written (" + e + "). Choose another --dir", e);
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
