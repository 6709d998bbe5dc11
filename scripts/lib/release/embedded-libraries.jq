# Adds libraries to a CycloneDX SBOM under the names that their advisories use. Scanners miss them otherwise.
# $jar holds the SBOM that Maven wrote, and $netty is the version of Netty in gRPC's jar.

# The console's libraries are npm packages in Maven's jars. "@a/b" is the WebJar "a__b", or "b" in "org.mvnpm.at.a".
def npm_packages:
    $jar[0].components[]
    | select(.group // "" | test("^org\\.(webjars\\.npm|mvnpm)"))
    | ((.group | capture("\\.at\\.(?<scope>.+)").scope + "__") // "") as $scope
    | {name: ($scope + .name | sub("^(?<scope>.+)__"; "@\(.scope)/")), version}
    | .purl = "pkg:npm/\(.name | sub("@"; "%40"))@\(.version)"
    | ."bom-ref" = .purl;

# gRPC's jar has the renamed classes of these modules, without their POMs. The etcd port has its own Netty, perhaps of
# the same version. The location tells them apart for the rules in .github/grype.yaml.
def netty_modules:
    ("buffer", "codec-base", "codec-compression", "codec-http", "codec-http2", "codec-socks", "common", "handler",
        "handler-proxy", "resolver", "transport", "transport-classes-epoll", "transport-native-epoll",
        "transport-native-unix-common")
    | {group: "io.netty", name: "netty-\(.)", version: $netty}
    | .purl = "pkg:maven/\(.group)/\(.name)@\(.version)"
    | ."bom-ref" = "grpc-netty-shaded/\(.purl)"
    | .properties = [{name: "syft:location:0:path", value: "/grpc-netty-shaded"}];

.components += [(npm_packages, netty_modules) | {type: "library"} + .]
