package io.canvass.kv.api;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

import io.canvass.client.Auth;
import io.canvass.client.BackupInfo;
import io.canvass.client.CanvassAdmin;
import io.canvass.client.CanvassClient;
import io.canvass.client.CanvassException;
import io.canvass.client.ClusterStatus;
import io.canvass.client.DiskUsage;
import io.canvass.client.Lease;
import io.canvass.client.LeaseInfo;
import io.canvass.client.MemberOption;
import io.canvass.client.ReadOption;
import io.canvass.client.Transaction;
import io.canvass.client.WriteOption;
import io.canvass.kv.node.cluster.control.ClusterAlarms.Member;
import io.canvass.proto.kv.v1.AdminReply;
import io.canvass.proto.kv.v1.AdminRequest;
import io.canvass.proto.kv.v1.Alarm;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

/** {@link CanvassAdmin} against the real API. */
@Timeout(120)
class JavaAdminTest extends ApiTest {
    private final CanvassClient client = CanvassClient.builder().nodes("http://localhost:" + server.port()).timeout(Duration.ofMinutes(1)).build();
    private final CanvassAdmin admin = client.admin();

    @BeforeEach
    void resetFakes() {
        server.admin().reset();
        server.bean(FakeAlarms.class).reset();
    }

    @AfterEach
    void close() {
        client.close();
        resetFakes();
    }

    private static String failure(Runnable call) {
        return catchThrowableOfType(CanvassException.class, call::run).type();
    }

    @Test
    void theStatusHasTheLeaderAndTheMembers() {
        ClusterStatus status = admin.status();
        assertThat(status.leader()).contains("kv-2");
        assertThat(status.clusterId()).contains(FakeAdmin.CLUSTER.toString());
        assertThat(status.failureTolerance()).isEqualTo(-1);
        assertThat(status.member("kv-4")).contains(new ClusterStatus.Member(
                "kv-4", false, false, "kv-4:9080", Optional.empty(), Optional.empty(), true, Optional.of(Duration.ofMillis(12)), Optional.of(121L), ""));
        assertThat(admin.version()).isNotEmpty();
    }

    @Test
    void eachChangeReachesTheLeaderWithItsOptions() {
        assertThat(admin.addMember("kv-4", "kv-4:9080", MemberOption.manualPromote(), MemberOption.dryRun())).isPresent();
        admin.updateMember("kv-4", MemberOption.url("http://kv-4:8080"));
        admin.promoteMember("kv-4", MemberOption.force());
        admin.demoteMember("kv-4");
        admin.replaceMember("kv-1", MemberOption.directoryId(FakeAdmin.DIRECTORY.toString()), MemberOption.address("new:9080"));
        admin.removeMember("kv-1");
        assertThat(admin.transferLeadership("kv-2")).contains("kv-2");
        admin.transferLeadership();
        List<AdminRequest> asked = server.admin().asked();
        assertThat(asked).hasSize(8);
        assertThat(asked.get(0).getDryRun() && asked.get(2).getForce()).isTrue();
        assertThat(List.of(
                        asked.get(0).getAdd().getPromotion().name(),
                        asked.get(1).getUpdate().getUrl(),
                        asked.get(2).getPromote().getId(),
                        asked.get(3).getDemote().getId(),
                        asked.get(4).getReplace().getAddress(),
                        asked.get(5).getRemove().getId(),
                        asked.get(6).getTransfer().getTo()))
                .containsExactly("MEMBER_PROMOTION_MANUAL", "http://kv-4:8080", "kv-4", "kv-4", "new:9080", "kv-1", "kv-2");
        assertThatIllegalArgumentException().isThrownBy(() -> admin.removeMember("../../alarms"));
    }

    @Test
    void aMemberThatIsNotSafeToStopIsNoError() {
        assertThat(admin.safeToStop("kv-1").safe()).isTrue();
        server.admin().refuses(AdminReply.Refusal.NOT_SAFE, "No majority would remain");
        assertThat(admin.safeToStop("kv-1")).isEqualTo(new ClusterStatus.StopCheck(false, "No majority would remain."));
    }

    @Test
    void alarmsAreListedAndCleared() {
        Alarm alarm = Alarm.newBuilder().setCode("STRANGE_MESSAGES").setDetail("Odd").setRemembered(true).build();
        server.bean(FakeAlarms.class).are(new Member("kv-1", List.of(alarm), List.of(), ""), new Member("kv-2", List.of(), List.of(), "Down"));
        assertThat(admin.alarms().silent()).containsOnlyKeys("kv-2");
        assertThat(admin.alarms().active()).extracting(active -> active.node() + " " + active.code()).containsExactly("kv-1 STRANGE_MESSAGES");
        assertThat(admin.clearAlarms().cleared()).hasSize(1);
        assertThat(admin.alarms().active()).isEmpty();
    }

    @Test
    void aBackupIsSavedAndVerified(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("backup");
        long revision = admin.backup(file);
        BackupInfo info = admin.verifyBackup(file);
        assertThat(List.of(info.revision(), info.keys(), info.bytes())).containsExactly(revision, (long) SnapshotServer.KEYS, Files.size(file));
        byte[] damaged = Files.readAllBytes(file);
        damaged[damaged.length - 1] ^= 1;
        assertThat(failure(() -> admin.verifyBackup(write(file, damaged)))).isEqualTo("invalid-snapshot");
        assertThat(failure(() -> admin.verifyBackup(folder.resolve("missing")))).isEqualTo("file-error");
        assertThat(failure(() -> admin.backup(folder.resolve("missing/backup")))).isEqualTo("file-error");
        try (Stream<Path> files = Files.list(folder)) {
            assertThat(files).containsExactly(file);
        }
    }

    private static Path write(Path file, byte[] bytes) {
        try {
            return Files.write(file, bytes);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void theUsageListsTheLargestFolders() {
        List.of("app:a:1", "app:b:1", "app:b:2", "other").forEach(key -> client.put(key, "x".repeat(1000)));
        DiskUsage usage = admin.usage("app:", ":", 1, ReadOption.limit(1));

        assertThat(usage.keys()).isEqualTo(3);
        assertThat(usage.more()).isTrue();
        assertThat(usage.folders()).singleElement().satisfies(folder -> {
            assertThat(folder.name()).isEqualTo("app:b:");
            assertThat(folder.keys()).isEqualTo(2);
            assertThat(folder.bytes()).isBetween(2000L, 2200L);
        });
        assertThat(admin.usage("", ":", 2).folders()).hasSize(3);
    }

    @Test
    void anExportIsImportedWithoutItsLeasedKeys(@TempDir Path folder) {
        client.put("app/leader", "web-1", WriteOption.ttl(Duration.ofHours(1)));
        List.of("app/a", "app/b", "other").forEach(key -> client.put(key, key));
        assertThat(admin.exportKeys("app/", folder.resolve("export"))).isEqualTo(3);
        client.deletePrefix("app/");
        assertThat(admin.importKeys(folder.resolve("export"))).isEqualTo(2);
        assertThat(client.get("app/b").orElseThrow().text()).isEqualTo("app/b");
    }

    @Test
    void aLeaseIsInspectedAndRevoked() {
        Lease lease = client.lease(Duration.ofHours(1));
        client.put("k", "v", WriteOption.lease(lease));
        for (int part = 0; part < 2; part++) {
            Transaction fill = client.transaction();
            for (int i = 0; i < 500; i++) {
                fill.put("k" + part + "/" + i, new byte[0], lease);
            }
            fill.commit();
        }
        server.deadlines().reset();
        LeaseInfo expected = new LeaseInfo(lease.id(), Duration.ofHours(1), Optional.empty(), 1001, false, false);
        assertThat(admin.leases()).containsExactly(expected);
        assertThat(admin.lease(lease.id())).contains(expected);
        assertThat(admin.leaseKeys(lease.id())).hasSize(1001).doesNotHaveDuplicates().startsWith("k");
        assertThat(List.of(admin.renewLease(lease.id()), admin.revokeLease(lease.id()))).containsOnly(true);
        assertThat(List.of(admin.renewLease(lease.id()), admin.revokeLease(lease.id()))).containsOnly(false);
        assertThat(admin.lease(lease.id())).isEmpty();
    }

    @Test
    void rolesTokensAndCertificatesAreManaged() {
        Auth.Role role = new Auth.Role("app", List.of(Auth.Right.read("app/"), Auth.Right.monitor()));
        assertThat(admin.putRole("app", role.rights())).isTrue();
        assertThat(admin.putRole("app", role.rights())).isFalse();
        assertThat(admin.roles()).containsExactly(role);
        assertThat(admin.role("app")).contains(role);

        Auth.Token token = admin.createToken("ci", List.of("app"), Optional.of(Duration.ofDays(90)));
        assertThat(token.secret()).startsWith("cvt_ci.");
        assertThat(token.toString()).doesNotContain(token.secret());
        assertThat(admin.token("ci").orElseThrow().expiresAt()).isPresent().isEqualTo(token.expiresAt());
        assertThat(admin.rotateToken("ci", Duration.ZERO, Optional.empty()).secret()).startsWith("cvt_ci.").isNotEqualTo(token.secret());
        assertThat(admin.tokens()).extracting(Auth.Principal::roles).containsExactly(List.of("app"));

        assertThat(admin.putCertificate("web", "dns:web.example.net", List.of("app"), Optional.empty())).isTrue();
        assertThat(admin.certificates()).containsExactly(admin.certificate("web").orElseThrow());
        assertThat(admin.certificate("web").orElseThrow().certificate()).contains("dns:web.example.net");
        assertThat(admin.whoAmI().rights()).containsExactly(Auth.Right.admin());

        assertThat(List.of(admin.revokeToken("ci"), admin.deleteCertificate("web"), admin.deleteRole("app"))).containsOnly(true);
        assertThat(List.of(admin.revokeToken("ci"), admin.deleteCertificate("web"))).containsOnly(false);
        assertThat(admin.token("ci")).isEmpty();
        assertThat(admin.audit(0)).isNotEmpty().allMatch(entry -> entry.node().equals("kv-1") && entry.sequence() > 0);
    }
}
