// libstdc++ uses rdseed or rdrand if cpuid offers them.
#include <cstdio>
#include <random>

int main() { std::printf("%u\n", std::random_device{}()); }
