package io.epona.cluster.log;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.epona.cluster.simulation.TearingDirectory;
import io.epona.testing.Seeds;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The writer and the file supply on real files, and what recovery finds in those after a power loss. */
class RaftLogWriterTest {
    private static final int FILE_LENGTH = 256 * 1024;
    private static final int SECTOR = 512;
    private static final int FIRST_TERM_ID = Integer.MAX_VALUE - 2;
    private static final long SLOW_NS = 2_000_000;

    @TempDir
    private Path archive;

    private final Random content = new Random(Seeds.any());
    private TearingDirectory directory;
    private RaftLogFileSupply supply;
    private RaftLogWriter writer;
    private AeronArchiveRecording log;
    private long end;
    private long purgedEnd;
    private long nowNs;
    private long stepNs;
    private long syncNs = SLOW_NS;
    private int wakeCount;
    private boolean isFsyncFailing;

    @BeforeEach
    void open() throws IOException {
        directory = new TearingDirectory(archive, () -> {
            if (isFsyncFailing) {
                throw new IOException("Input/output error");
            }
        });
        var spareLayout = new RaftLogSpare.Layout(FILE_LENGTH, FILE_LENGTH);
        supply = new RaftLogFileSupply(directory, spareLayout, FILE_LENGTH, this::readSupplyClock, () -> {});
        supply.configure(true, true);
        writer = new RaftLogWriter(supply, () -> nowNs, _ -> syncNs, () -> wakeCount++);
        writer.open(0, 0, FILE_LENGTH, 0);
        var layout = new AeronArchiveRecording.Layout(FILE_LENGTH, FILE_LENGTH, FIRST_TERM_ID, 8_192);
        log = new AeronArchiveRecording(archive, 0, 0, AeronArchiveRecording.OPEN, layout, true);
    }

    private long readSupplyClock() {
        nowNs += stepNs;
        return nowNs;
    }

    @AfterEach
    void close() {
        writer.close();
        supply.close();
    }

    private static void putHeader(byte[] bytes, int offset, long position, int length, int type) {
        DataHeaderFlyweight header = new DataHeaderFlyweight();
        header.wrap(bytes, offset, HEADER_LENGTH);
        header.termOffset((int) (position % FILE_LENGTH))
                .termId(FIRST_TERM_ID + (int) (position / FILE_LENGTH))
                .version(HeaderFlyweight.CURRENT_VERSION)
                .headerType(type)
                .frameLength(length);
    }

    private void append(int length, long forgedDistance) {
        byte[] frame = new byte[length];
        content.nextBytes(frame);
        putHeader(frame, 0, end, length, HeaderFlyweight.HDR_TYPE_DATA);
        // A frame with a correct checksum at each sector, for the position that the sector will have once recycled.
        int offset = (int) (SECTOR - end % SECTOR);
        for (; forgedDistance > 0 && offset + 2 * HEADER_LENGTH <= length; offset += SECTOR) {
            putHeader(frame, offset, end + offset + forgedDistance, 2 * HEADER_LENGTH, HeaderFlyweight.HDR_TYPE_DATA);
            CRC32C crc = new CRC32C();
            crc.update(frame, offset + HEADER_LENGTH, HEADER_LENGTH);
            new UnsafeBuffer(frame).putInt(offset + DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET, (int) crc.getValue());
        }
        writer.append(new UnsafeBuffer(frame), 0, length);
        end += length;
    }

    /** Writes frames of one size up to a position, purges the files before the last, and keeps the supply going. */
    private void writeUpTo(long position, int frameLength, long forgedDistance) throws IOException {
        while (end < position) {
            append(frameLength, forgedDistance);
            assertEquals(end, writer.awaitSynced());
            supply.addPurged(0, purgedEnd, log.segmentBase(end));
            purgedEnd = log.segmentBase(end);
            runSupply();
        }
    }

    private void runSupply() {
        long waitNs = 0;
        while (waitNs == 0) {
            waitNs = supply.step();
        }
    }

    private long scan(List<Long> frameEnds) throws IOException {
        return new AeronRecordingScanner(log).run(purgedEnd, Long.MAX_VALUE, (_, at) -> frameEnds.add(at));
    }

    private boolean isTornAtItsEnd() throws IOException {
        return new AeronRecordingScanner(log).isTornAt(scan(new ArrayList<>()));
    }

    private boolean hasStaleBytes() throws IOException {
        byte[] file = Files.readAllBytes(log.segment(log.segmentBase(end)));
        return new UnsafeBuffer(file).getLong(FILE_LENGTH - Long.BYTES) != 0;
    }

    static LongStream seeds() {
        return Seeds.soakOr(Seeds.series(1, 24));
    }

    /** Frames begin at sectors, so a tear leaves a stale or a forged header where the next frame would begin. */
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldTakeNoStaleBytesForAFrameAfterATornWrite(long seed) throws IOException {
        Random random = new Random(~seed * 0x9E3779B97F4A7C15L);
        boolean isForged = random.nextBoolean();
        writeUpTo(FILE_LENGTH, isForged ? 8_192 : SECTOR, isForged ? 2L * FILE_LENGTH : 0);
        writeUpTo(2L * FILE_LENGTH + 4_096L * random.nextInt(40), 4_096, 0);
        assertEquals(!isForged, hasStaleBytes());
        long synced = end;
        List<Long> written = new ArrayList<>();
        scan(written);
        for (int count = 1 + random.nextInt(8); count > 0; count--) {
            append(SECTOR * (2 + random.nextInt(8)), 0);
            written.add(end);
        }
        assertTrue(writer.beginWrite());

        directory.tear(archive, random);

        List<Long> found = new ArrayList<>();
        long recovered = scan(found);
        assertTrue(recovered >= synced && recovered <= end, "recovered=" + recovered);
        assertEquals(written.subList(0, found.size()), found);
        assertTrue(isTornAtItsEnd());
    }

    @Test
    void shouldTakeAFlippedBitInARecycledFileForDamageOnceAnotherWriteHasFollowed() throws IOException {
        writeUpTo(2L * FILE_LENGTH + 2 * SECTOR, SECTOR, 0);
        assertTrue(hasStaleBytes());
        assertTrue(isTornAtItsEnd());

        try (RandomAccessFile file = new RandomAccessFile(log.segment(purgedEnd).toFile(), "rw")) {
            file.seek(HEADER_LENGTH);
            int intact = file.read();
            file.seek(HEADER_LENGTH);
            file.write(intact ^ 1);
        }

        assertFalse(isTornAtItsEnd());
    }

    @Test
    void shouldNotTakeAHeaderInTheBodyOfATornWriteForALaterWrite() throws IOException {
        writeUpTo(2L * FILE_LENGTH + SECTOR, SECTOR, 0);
        byte[] frame = new byte[4 * SECTOR];
        putHeader(frame, 0, end, frame.length, HeaderFlyweight.HDR_TYPE_DATA);
        putHeader(frame, SECTOR, end + SECTOR, SECTOR, HeaderFlyweight.HDR_TYPE_DATA);
        new UnsafeBuffer(frame).putLong(SECTOR + DataHeaderFlyweight.RESERVED_VALUE_OFFSET, end + SECTOR);
        writer.append(new UnsafeBuffer(frame), 0, frame.length);
        assertTrue(writer.beginWrite());

        try (RandomAccessFile file = new RandomAccessFile(log.segment(purgedEnd).toFile(), "rw")) {
            file.seek(SECTOR);
            file.write(new byte[SECTOR]);
        }

        assertEquals(end, scan(new ArrayList<>()));
        assertTrue(isTornAtItsEnd());
    }

    @Test
    void shouldStillRecycleAPurgedFileAfterATruncation() throws IOException {
        writeUpTo(FILE_LENGTH + SECTOR, SECTOR, 0);
        writer.close();

        new AeronArchiveRecording(archive, 0, FILE_LENGTH, end, log.layout(), true).cutAt(end);

        writer.open(0, FILE_LENGTH, FILE_LENGTH, end);
        writeUpTo(2L * FILE_LENGTH + SECTOR, SECTOR, 0);
        assertTrue(hasStaleBytes());
    }

    @Test
    void shouldLeaveOnlyZerosAfterTheEndUntilRecyclingIsAllowed() throws IOException {
        supply.configure(true, false);

        writeUpTo(3L * FILE_LENGTH + SECTOR, SECTOR, 0);

        assertFalse(hasStaleBytes());
        assertEquals(List.of("0-" + 3 * FILE_LENGTH + ".rec"), directory.list());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRecycleBesideLargeWritesOnlyWhatThePageCacheHolds(boolean isCached) throws IOException {
        stepNs = isCached ? 0 : SLOW_NS;

        writeUpTo(2L * FILE_LENGTH + FILE_LENGTH / 2, FILE_LENGTH / 2, 0);

        assertEquals(isCached, hasStaleBytes());
    }

    @Test
    void shouldGiveUpItsSparesOnADiskThatIsShortOfSpace() throws IOException {
        writeUpTo(FILE_LENGTH + 3 * FILE_LENGTH / 4, 4_096, 0);
        assertTrue(directory.list().contains(RaftLogFileSupply.SPARE_FILE));

        supply.configure(false, true);
        runSupply();
        assertFalse(directory.list().contains(RaftLogFileSupply.SPARE_FILE));

        writeUpTo(3L * FILE_LENGTH + 4_096, 4_096, 0);
        assertEquals(end, scan(new ArrayList<>()));
        assertEquals(2, directory.list().size(), "the last file and the marker");
    }

    @Test
    void shouldContinueInTheNextFileAfterAPaddingFrame() throws IOException {
        append(SECTOR, 0);
        byte[] padding = new byte[HEADER_LENGTH];
        putHeader(padding, 0, end, FILE_LENGTH - SECTOR, HeaderFlyweight.HDR_TYPE_PAD);
        writer.append(new UnsafeBuffer(padding), 0, FILE_LENGTH - SECTOR);
        end = FILE_LENGTH;
        assertEquals(0, writer.room());
        assertTrue(writer.beginWrite());

        append(SECTOR, 0);

        assertEquals(end, writer.awaitSynced());
        assertEquals(end, scan(new ArrayList<>()));
    }

    @Test
    void shouldFindTheLastWriteBeforeAPaddingFrameThatIsLongerThanAWrite() throws IOException {
        int fileLength = 4 * AeronRecordingScanner.MAX_WRITE_LENGTH;
        writer.close();
        writer.open(1, 0, fileLength, 0);
        append(SECTOR, 0);
        byte[] padding = new byte[HEADER_LENGTH];
        putHeader(padding, 0, end, fileLength - SECTOR, HeaderFlyweight.HDR_TYPE_PAD);
        writer.append(new UnsafeBuffer(padding), 0, fileLength - SECTOR);
        assertTrue(writer.beginWrite());

        var layout = new AeronArchiveRecording.Layout(fileLength, fileLength, FIRST_TERM_ID, 8_192);
        var scanner = new AeronRecordingScanner(
                new AeronArchiveRecording(archive, 1, 0, AeronArchiveRecording.OPEN, layout, true));

        assertEquals(fileLength, scanner.run(0, fileLength, (_, _) -> {}));
        assertEquals(0, scanner.lastWriteStart(0, fileLength));
    }

    @Test
    void shouldReportOnlyWhatIsSyncedAndAcceptMoreMeanwhile() throws IOException {
        writeUpTo(SECTOR, SECTOR, 0);
        append(SECTOR, 0);
        assertEquals(SECTOR, writer.flush());
        assertEquals(1, wakeCount);
        assertTrue(writer.beginWrite());

        append(SECTOR, 0);
        assertFalse(writer.beginWrite(), "only one write is unsynced");
        assertEquals(SECTOR, writer.flush());
        writer.awaitWrite();

        assertEquals(2 * SECTOR, writer.flush());
    }

    @Test
    void shouldWriteInlineOnAFastDisk() throws IOException {
        syncNs = 50_000;
        writeUpTo(SECTOR, SECTOR, 0);

        append(SECTOR, 0);

        assertEquals(end, writer.flush());
        assertEquals(0, wakeCount);
    }

    @Test
    void shouldNeverRepeatAFailedFsync() throws IOException {
        append(SECTOR, 0);
        isFsyncFailing = true;
        assertThrows(IOException.class, writer::awaitSynced);

        isFsyncFailing = false;

        assertThrows(IOException.class, writer::awaitSynced);
        assertEquals(0, directory.unsyncedPosition());
    }
}
