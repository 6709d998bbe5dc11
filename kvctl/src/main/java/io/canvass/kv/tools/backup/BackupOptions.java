package io.canvass.kv.tools.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

import io.canvass.kv.node.config.InvalidSettingException;
import io.canvass.kv.node.config.KvProperties;
import io.canvass.kv.node.maintenance.backup.archive.Age;
import io.canvass.kv.node.maintenance.backup.archive.Destination;
import io.canvass.kv.node.maintenance.backup.archive.FolderDestination;
import io.canvass.kv.node.maintenance.backup.archive.OpenBackup;
import io.canvass.kv.node.maintenance.backup.archive.S3Access;
import io.canvass.kv.node.maintenance.backup.archive.S3Address;
import io.canvass.kv.node.maintenance.backup.archive.S3Destination;
import io.canvass.kv.node.maintenance.backup.archive.StoredBackup;
import io.canvass.kv.tools.cli.ExitStatus;
import io.canvass.kv.tools.cli.ToolException;
import picocli.CommandLine.Option;

import static io.canvass.kv.node.config.InvalidSettingException.withoutPassword;

/** The options of a command that reads a backup. The S3 options default to the node's environment variables. */
public final class BackupOptions {
    /** Help for the argument of {@link #open}. */
    public static final String SOURCE = "A snapshot file, '-' for the standard input, or s3://BUCKET/PREFIX/NAME. A folder or"
            + " s3://BUCKET/PREFIX means its newest scheduled backup.";

    @Option(names = "--identity", paramLabel = "FILE", defaultValue = "${env:KVCTL_IDENTITY:-}",
            description = "File with the secret age key of an encrypted backup. Default: KVCTL_IDENTITY.")
    private String identity = "";

    @Option(names = "--s3-endpoint", paramLabel = "URL", defaultValue = "${env:KV_BACKUP_S3_ENDPOINT:-}",
            description = "URL of the S3 store. Default: KV_BACKUP_S3_ENDPOINT.")
    private String endpoint = "";

    @Option(names = "--s3-region", paramLabel = "NAME", defaultValue = "${env:KV_BACKUP_S3_REGION:-us-east-1}",
            description = "The bucket's region. Default: KV_BACKUP_S3_REGION, or us-east-1.")
    private String region = "";

    @Option(names = "--s3-credentials-file", paramLabel = "FILE",
            defaultValue = "${env:KV_BACKUP_S3_CREDENTIALS_FILE:-${env:KV_BACKUP_S3_CREDENTIALSFILE:-}}",
            description = "File or folder with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: KV_BACKUP_S3_CREDENTIALS_FILE.")
    private String credentialsFile = "";

    @Option(names = "--s3-role-arn", paramLabel = "ARN",
            defaultValue = "${env:KV_BACKUP_S3_ROLE_ARN:-${env:KV_BACKUP_S3_ROLEARN:-}}",
            description = "A role to assume, in place of credentials. Default: KV_BACKUP_S3_ROLE_ARN.")
    private String roleArn = "";

    @Option(names = "--s3-web-identity-token-file", paramLabel = "FILE",
            defaultValue = "${env:KV_BACKUP_S3_WEB_IDENTITY_TOKEN_FILE:-${env:KV_BACKUP_S3_WEBIDENTITYTOKENFILE:-}}",
            description = "File with the role's token. Default: KV_BACKUP_S3_WEB_IDENTITY_TOKEN_FILE.")
    private String webIdentityTokenFile = "";

    @Option(names = "--s3-sts-endpoint", paramLabel = "URL",
            defaultValue = "${env:KV_BACKUP_S3_STS_ENDPOINT:-${env:KV_BACKUP_S3_STSENDPOINT:-}}",
            description = "URL of the role's token service. Default: KV_BACKUP_S3_STS_ENDPOINT.")
    private String stsEndpoint = "";

    @Option(names = "--s3-proxy", paramLabel = "URL",
            defaultValue = "${env:KV_BACKUP_S3_PROXY:-}",
            description = "An HTTP proxy, as http://HOST:PORT. Default: KV_BACKUP_S3_PROXY.")
    private String proxy = "";

    @Option(names = "--s3-proxy-credentials-file", paramLabel = "FILE",
            defaultValue = "${env:KV_BACKUP_S3_PROXY_CREDENTIALS_FILE:-${env:KV_BACKUP_S3_PROXYCREDENTIALSFILE:-}}",
            description = "File with the proxy's USER:PASSWORD. Default: KV_BACKUP_S3_PROXY_CREDENTIALS_FILE.")
    private String proxyCredentialsFile = "";

    @Option(names = "--s3-ca-file", paramLabel = "FILE", defaultValue = "${env:KV_BACKUP_S3_CA_FILE:-${env:KV_BACKUP_S3_CAFILE:-}}",
            description = "PEM file with the store's CA. Default: KV_BACKUP_S3_CA_FILE, or Java's CAs.")
    private String caFile = "";

    @Option(names = "--s3-path-style", arity = "1", paramLabel = "true|false",
            defaultValue = "${env:KV_BACKUP_S3_PATH_STYLE:-${env:KV_BACKUP_S3_PATHSTYLE:-true}}",
            description = "Put the bucket into the path, and not into the host name. Default: KV_BACKUP_S3_PATH_STYLE, or true.")
    private boolean pathStyle = true;

    /**
     * @throws IOException if the backup cannot be found or decrypted
     * @throws ToolException if an option is wrong
     */
    public OpenBackup open(String source) throws IOException {
        List<String> identities = identity.isEmpty() ? List.of() : Age.identities(Path.of(identity));
        if (source.equals("-")) {
            return OpenBackup.of(source, System.in, identities);
        }
        if (source.matches("s3://[^/]+/.*\\.(snapshot|age)")) {
            int name = source.lastIndexOf('/') + 1;
            return OpenBackup.in(destination(source.substring(0, name)), Optional.of(source.substring(name)), identities);
        }
        if (S3Address.isUrl(source) || Files.isDirectory(Path.of(source))) {
            return OpenBackup.in(destination(source), Optional.empty(), identities);
        }
        Path file = Path.of(source);
        String name = file.toFile().getName();
        return StoredBackup.parse(name, 0).isPresent() && Files.isRegularFile(file)
                ? OpenBackup.in(destination(file.toAbsolutePath().resolveSibling("").toString()), Optional.of(name),
                        identities)
                : OpenBackup.of(source, Files.newInputStream(file), identities);
    }

    Destination destination(String location) {
        if (!S3Address.isUrl(location)) {
            if (location.isEmpty() || !Files.isDirectory(Path.of(location))) {
                throw new ToolException(ExitStatus.REFUSED, "There is no folder '" + location + "'.");
            }
            return new FolderDestination(Path.of(location), 0);
        }
        // The last two settings, for encryption, apply only to uploads.
        KvProperties.S3 settings = new KvProperties.S3(endpoint, region, pathStyle, credentialsFile, caFile,
                roleArn, webIdentityTokenFile, stsEndpoint, proxy, proxyCredentialsFile, "", "");
        try {
            return new S3Destination(S3Address.parse(location), new S3Access(settings, "--s3-"));
        } catch (InvalidSettingException e) {
            throw new ToolException(ExitStatus.USAGE, String.valueOf(e.getMessage()));
        } catch (IllegalArgumentException e) {
            throw new ToolException(ExitStatus.USAGE,
                    "Cannot use " + withoutPassword(location) + ": " + e.getMessage() + ".");
        }
    }
}
