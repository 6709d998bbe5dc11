package io.canvass.kv.etcd.auth;

import java.util.Iterator;
import java.util.List;

import io.canvass.kv.etcd.EtcdNode;
import io.canvass.kv.node.support.etcd.RealEtcd;
import io.grpc.Channel;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("full")
class SameUsersAsEtcdTest {
    private static final String CALLS = """
            - AuthEnable
            - AuthDisable
            a:a UserList
            - UserAdd password: 'x'
            - UserAdd name: 'root' password: 'r'
            - UserAdd name: 'root' password: 'other'
            - AuthEnable
            - UserGrantRole user: 'root' role: 'root'
            - UserGrantRole user: 'root' role: 'root'
            - RoleList
            - RoleGet role: 'root'
            - RoleAdd name: 'root'
            - RoleAdd
            - RoleAdd name: 'app'
            - RoleAdd name: 'app'
            - RoleGet role: 'app'
            - RoleGrantPermission name: 'none' perm { key: 'k' }
            - RoleGrantPermission name: 'app' perm { permType: READWRITE key: 'one' }
            - RoleGrantPermission name: 'app' perm { permType: READ key: 'app/' range_end: 'app0' }
            - RoleGrantPermission name: 'app' perm { permType: READWRITE key: 'app/' range_end: 'app0' }
            - RoleGrantPermission name: 'app' perm { permType: READWRITE key: 'c' range_end: 'e1' }
            - RoleGrantPermission name: 'app' perm { permType: WRITE key: 'c' range_end: 'e1' }
            - RoleGrantPermission name: 'app' perm { permType: READ key: 'x' range_end: '\\0' }
            - RoleGet role: 'app'
            - RoleRevokePermission role: 'app' key: 'app/'
            - RoleRevokePermission role: 'none' key: 'app/'
            - RoleAdd name: 'all'
            - RoleGrantPermission name: 'all' perm { key: '\\0' range_end: '\\0' }
            - RoleGet role: 'all'
            - UserAdd name: 'a' password: 'a'
            - UserAdd name: 'b' password: 'ü'
            - UserAdd name: 'system:c@d' options { no_password: true }
            - UserGrantRole user: 'none' role: 'none'
            - UserGrantRole user: 'a' role: 'none'
            - UserGrantRole user: 'a' role: 'app'
            - UserGrantRole user: 'b' role: 'app'
            - UserGrantRole user: 'b' role: 'all'
            - UserRevokeRole name: 'a' role: 'all'
            - UserRevokeRole name: 'none' role: 'all'
            - UserChangePassword name: 'none' password: 'x'
            - UserDelete name: 'no one'
            - RoleDelete role: 'no role'
            - UserGet name: 'none'
            - UserGet name: 'b'
            - UserList
            - AuthEnable
            - Put key: 'one'
            - UserList
            - AuthDisable
            invented Put key: 'one'
            a:wrong Put key: 'one'
            none:a Put key: 'one'
            root:r AuthEnable
            root:r UserDelete name: 'root'
            root:r RoleDelete role: 'root'
            root:r UserRevokeRole name: 'root' role: 'root'
            a:a UserGet name: 'a'
            a:a UserGet name: 'b'
            a:a RoleGet role: 'app'
            a:a RoleGet role: 'all'
            a:a UserList
            a:a RoleList
            a:a AuthDisable
            a:a UserGrantRole user: 'a' role: 'root'
            a:a UserChangePassword name: 'a' password: 'x'
            a:a Put key: 'one'
            a:a Put key: 'one\\0'
            a:a Put key: 'e0'
            a:a Put key: 'e1'
            a:a Put key: 'y'
            a:a Range key: 'y' range_end: '\\0'
            a:a Range key: 'one' range_end: 'onf'
            a:a Range key: 'e0'
            a:a Range key: 'e0' count_only: true
            b:ü Range key: '\\0' range_end: '\\0' count_only: true
            root:r RoleAdd name: 'shard'
            root:r RoleGrantPermission name: 'shard' perm { permType: READWRITE key: 's1' range_end: 's2' }
            root:r RoleGrantPermission name: 'shard' perm { permType: READWRITE key: 's2' range_end: 's4' }
            root:r RoleGrantPermission name: 'shard' perm { permType: READ key: 's3' range_end: 's5' }
            root:r RoleGrantPermission name: 'shard' perm { permType: READ key: 's6' range_end: 'x' }
            root:r UserGrantRole user: 'a' role: 'shard'
            a:a Range key: 's1' range_end: 's5'
            a:a Range key: 's1' range_end: 's7'
            a:a Range key: 's0' range_end: 's2'
            a:a Range key: 's6' range_end: '\\0'
            a:a DeleteRange key: 's1' range_end: 's4' prev_kv: true
            a:a DeleteRange key: 's1' range_end: 's5'
            a:a LeaseGrant ID: 1 TTL: 900
            a:a Put key: 'app/k' lease: 1
            root:r LeaseGrant ID: 2 TTL: 600
            root:r Put key: 'secret' lease: 2
            b:ü LeaseLeases
            b:ü Put key: 'app/k' lease: 1
            b:ü LeaseKeepAlive ID: 1
            b:ü Put key: 'app/k' lease: 2
            b:ü LeaseRevoke ID: 2
            b:ü LeaseRevoke ID: 1
            b:ü LeaseRevoke ID: 1
            root:r RoleRevokePermission role: 'app' key: 'one'
            a:a Put key: 'one'
            root:r UserChangePassword name: 'a' password: 'new'
            a:a Put key: 'app/k'
            a:new Put key: 'app/k'
            root:r RoleDelete role: 'app'
            root:r UserGet name: 'b'
            a:new Put key: 'app/k'
            root:r UserDelete name: 'system:c@d'
            root:r AuthDisable
            - Put key: 'free'
            - UserDelete name: 'root'
            - UserList
            """;

    @Test
    void everyCallGetsEtcdsAnswer() {
        try (RealEtcd etcd = RealEtcd.start("--bcrypt-cost=4");
                EtcdNode node = EtcdNode.start()) {
            List<String> expected = answers(etcd.channel());
            assertThat(expected).contains("a:new Put key: 'app/k' -> ");
            SoftAssertions.assertSoftly(all -> {
                Iterator<String> theirs = expected.iterator();
                answers(node.channel()).forEach(answer -> all.assertThat(answer).isEqualTo(theirs.next()));
            });
        }
    }

    private static List<String> answers(Channel channel) {
        return CALLS.lines().map(line -> line + " -> " + new Script(channel).run(line)).toList();
    }
}
