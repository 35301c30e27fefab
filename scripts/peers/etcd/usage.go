// Reads CPU time and memory from /proc.

package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
)

const ticksPerSecond = 100 // USER_HZ, the unit of the times in /proc.

type usage struct {
	cpuSeconds        float64 // The servers and this process.
	machineCPUSeconds float64 // All processes, and the kernel.
	serverMiB         float64 // Resident memory.
}

func readFile(path string) string {
	content, err := os.ReadFile(path)
	check(err)
	return string(content)
}

func sumOf(fields []string, positions ...int) (sum float64) {
	for _, position := range positions {
		number, err := strconv.ParseFloat(fields[position], 64)
		check(err)
		sum += number
	}
	return sum
}

// numberAfter returns the second word of the line whose first word is name.
func numberAfter(name, text string) float64 {
	for _, line := range strings.Split(text, "\n") {
		if fields := strings.Fields(line); len(fields) > 1 && fields[0] == name {
			return sumOf(fields, 1)
		}
	}
	log.Fatalf("no line begins with %s", name)
	return 0
}

func processCPUSeconds(pid int) float64 {
	stat := readFile(fmt.Sprintf("/proc/%d/stat", pid))
	afterName := strings.Fields(stat[strings.LastIndexByte(stat, ')')+1:])
	const user, system = 11, 12
	return sumOf(afterName, user, system) / ticksPerSecond
}

func readUsage(serverPids []int) usage {
	const user, nice, system, irq, softIRQ = 1, 2, 3, 6, 7
	machine := strings.Fields(readFile("/proc/stat"))
	result := usage{
		cpuSeconds:        processCPUSeconds(os.Getpid()),
		machineCPUSeconds: sumOf(machine, user, nice, system, irq, softIRQ) / ticksPerSecond,
	}
	for _, pid := range serverPids {
		result.cpuSeconds += processCPUSeconds(pid)
		result.serverMiB += numberAfter("VmRSS:", readFile(fmt.Sprintf("/proc/%d/status", pid))) / 1024
	}
	return result
}
