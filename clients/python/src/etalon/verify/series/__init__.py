"""The series of an instrument: its proof, its findings and its energy."""
