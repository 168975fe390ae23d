package io.epona.system.power;

/** The deployment of a trial. The seed decides it, so any four consecutive seeds cover all combinations. */
record Setup(int machineCount, FileSystemType fileSystem) {
    static final int COUNT = 4;

    static Setup of(long seed) {
        int index = Math.floorMod(seed, COUNT);
        return new Setup(index < 2 ? 1 : 3, index % 2 == 0 ? FileSystemType.EXT4 : FileSystemType.XFS);
    }

    @Override
    public String toString() {
        return (machineCount == 1 ? "a single broker" : "three nodes") + " on " + fileSystem;
    }
}
