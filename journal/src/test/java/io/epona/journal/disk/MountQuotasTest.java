package io.epona.journal.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MountQuotasTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "ext4 | rw,relatime | false",
                "ext4 | rw,relatime,quota,usrquota | true",
                "ext4 | rw,jqfmt=vfsv1,grpjquota=aquota.group | true",
                "ext4 | rw,prjquota | false",
                "xfs | rw,inode64,noquota | false",
                "xfs | rw,inode64,usrquota,prjquota | true",
                "xfs | rw,inode64,uqnoenforce | false",
                "nfs4 | rw,vers=4.2 | true",
                "btrfs | rw,subvol=/data | true"
            })
    void shouldFindAQuotaThatTheFreeSpaceDoesNotShow(String type, String options, boolean expected) {
        List<String> mounts =
                List.of("/dev/sda1 /home ext4 rw,usrquota 0 0", "/dev/sdb /data " + type + " " + options + " 0 0");

        assertEquals(expected, MountQuotas.mayHaveQuota("/dev/sdb", type, mounts));
    }
}
