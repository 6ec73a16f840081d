mkdir -p source/tutti && cd source
cp ../../worker.go . && cp ../../../../../../src/clients/user/tutti.go tutti
printf 'module worker\ngo 1.27\n' > go.mod
go build -o ../worker .
